package io.ashlar.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.network.codec.JsonCodec;
import io.ashlar.resilience.limiter.Limit;
import io.ashlar.resilience.limiter.Rate;
import io.ashlar.resilience.redis.RedisLimiter;
import io.ashlar.rpc.RpcClient;
import io.ashlar.rpc.RpcServer;
import io.ashlar.testkit.redis.RedisServer;
import io.lettuce.core.RedisClient;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The parts with optional libraries that no other test runs on the versions that Boot manages. */
class ManagedVersionsTest {
  public record Order(String item, Instant at) {}

  public interface Orders {
    Order echo(Order order);
  }

  @Test
  void jsonCodecRunsOnBootsJacksonAndNetty() {
    Order order = new Order("tea", Instant.EPOCH);
    try (RpcServer server =
            RpcServer.builder()
                .codec(JsonCodec.ofDefaults())
                .service(Orders.class, same -> same)
                .build();
        RpcClient client =
            RpcClient.builder()
                .codec(JsonCodec.ofDefaults())
                .address("localhost", server.port())
                .build()) {
      assertThat(client.service(Orders.class).echo(order)).isEqualTo(order);
    }
  }

  @Test
  void redisLimiterRunsOnBootsLettuce() {
    try (RedisServer redis = RedisServer.startOrSkip();
        RedisClient client = RedisClient.create(redis.uri())) {
      RedisLimiter limiter =
          RedisLimiter.builder(
                  client.connect().async(),
                  "api",
                  Limit.tokenBucket(Rate.of(1, Duration.ofHours(1)), 1))
              .maxWait(Duration.ofSeconds(30))
              .rejectWhileUnavailable()
              .build();

      assertThat(List.of(limiter.tryAcquire("ada"), limiter.tryAcquire("ada")))
          .containsExactly(true, false);
      assertThat(limiter.decidedLocally()).isZero();
    }
  }
}
