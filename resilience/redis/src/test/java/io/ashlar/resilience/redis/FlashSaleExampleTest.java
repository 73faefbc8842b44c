package io.ashlar.resilience.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.resilience.bulkhead.Criticality;
import io.ashlar.resilience.limiter.KeyedLimiter;
import io.ashlar.resilience.limiter.Limit;
import io.ashlar.resilience.limiter.Rate;
import io.ashlar.resilience.limiter.RateLimitedException;
import io.ashlar.testkit.redis.RedisServer;
import io.lettuce.core.RedisClient;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.api.sync.RedisCommands;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/**
 * A flash sale. A rate limiter rejects buyers who click too often, a load shedder queues the peak,
 * and a script in Redis sells each item only once.
 */
class FlashSaleExampleTest {
  /** Redis runs a script atomically, so no other buyer comes between the check and the sale. */
  private static final String BUY =
      """
      local buyers, buyer, stock = KEYS[1], ARGV[1], tonumber(ARGV[2])
      if redis.call('SISMEMBER', buyers, buyer) == 1 then return 'already bought' end
      if redis.call('SCARD', buyers) >= stock then return 'sold out' end
      redis.call('SADD', buyers, buyer)
      return 'sold'
      """;

  private static final int STOCK = 2;

  private final KeyedLimiter clicks =
      KeyedLimiter.builder(Limit.tokenBucket(Rate.of(1, Duration.ofHours(1)), 2)).build();
  private final Bulkhead shedder =
      Bulkhead.builder(50).targetDelay(Duration.ofMillis(5)).queue(2_000).build();

  private String buy(RedisCommands<String, String> redis, String buyer) {
    clicks.acquire(buyer);
    String[] keys = {"phone:buyers"};
    return shedder
        .forCriticality(Criticality.NORMAL)
        .call(() -> redis.eval(BUY, ScriptOutputType.VALUE, keys, buyer, Integer.toString(STOCK)));
  }

  @Test
  void sellsOnePhoneToEachBuyerUntilTheStockIsGone() {
    try (RedisServer server = RedisServer.startOrSkip();
        RedisClient client = RedisClient.create(server.uri())) {
      RedisCommands<String, String> redis = client.connect().sync();

      assertThat(buy(redis, "ann")).isEqualTo("sold");
      assertThat(buy(redis, "ann")).isEqualTo("already bought");
      assertThatThrownBy(() -> buy(redis, "ann")).isInstanceOf(RateLimitedException.class);
      assertThat(buy(redis, "bob")).isEqualTo("sold");
      assertThat(buy(redis, "cem")).isEqualTo("sold out");
    }
  }
}
