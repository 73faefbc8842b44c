package io.ashlar.resilience.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.resilience.limiter.Limit;
import io.ashlar.resilience.limiter.Rate;
import io.ashlar.testkit.redis.RedisServer;
import io.ashlar.testkit.redis.SentinelGroup;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.masterreplica.MasterReplica;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A limiter behind Sentinel, with the connection and the rights that the README names. */
@Tag("long")
@Timeout(120)
class SentinelTest {
  private static RedisLimiterBuilder oncePerDay(StatefulRedisConnection<String, String> redis) {
    return RedisLimiter.builder(
            redis.async(), "logins", Limit.slidingLog(Rate.of(1, Duration.ofDays(1))))
        .rejectWhileUnavailable();
  }

  @Test
  void noPermitIsForgottenIfTheOperatorPausesWritesBeforeTheFailover() {
    try (SentinelGroup group = SentinelGroup.startOrSkip();
        RedisClient client = RedisClient.create()) {
      group.addApplicationUser("app", "secret", "+subscribe", "+psubscribe", "allchannels");
      RedisURI uri = RedisURI.create(group.uri());
      uri.getSentinels().getFirst().setAuthentication("app", "secret");
      RedisLimiter limiter =
          oncePerDay(MasterReplica.connect(client, StringCodec.UTF8, uri))
              .maxWait(Duration.ofSeconds(1))
              .build();

      List<Integer> granted = group.pauseAndFailOverDuring(key -> limiter.tryAcquire("k" + key));

      RedisLimiter promoted =
          oncePerDay(client.connect(RedisURI.create(group.replica().uri())))
              .maxWait(RedisServer.TIME_LIMIT)
              .build();
      assertThat(granted).noneMatch(key -> promoted.tryAcquire("k" + key));
      assertThat(promoted.tryAcquire("unused")).isTrue();
    }
  }
}
