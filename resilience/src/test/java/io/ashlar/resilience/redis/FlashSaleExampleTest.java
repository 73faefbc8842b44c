package io.ashlar.resilience.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.resilience.keyed.KeyedLimiter;
import io.ashlar.resilience.limiter.Limit;
import io.ashlar.resilience.limiter.Rate;
import io.ashlar.resilience.shedding.Criticality;
import io.ashlar.resilience.shedding.LoadShedder;
import io.ashlar.testkit.redis.RedisServer;
import io.lettuce.core.RedisClient;
import io.lettuce.core.api.StatefulRedisConnection;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** A flash sale: who clicks too often, who comes in the peak, and who gets a piece. */
class FlashSaleExampleTest {
  @Test
  void sellsAPhone() throws Exception {
    try (RedisServer server = RedisServer.startOrSkip();
        RedisClient client = RedisClient.create(server.uri())) {
      StatefulRedisConnection<String, String> redis = client.connect();
      String buyer = "ann";

      // snippet: flash sale
      KeyedLimiter clicks =
          KeyedLimiter.builder(Limit.tokenBucket(Rate.perSecond(2), 2)).build(); // of each buyer
      LoadShedder door = LoadShedder.builder(50).queue(2_000).build(); // where the peak waits
      FlashSale sale = FlashSale.of(redis.async(), "phone", Duration.ofSeconds(1));
      sale.open(100, Duration.ofHours(1)); // each process may say so; the first one does it

      clicks.acquire(buyer);
      Purchase result = door.forCriticality(Criticality.NORMAL).call(() -> sale.buy(buyer));
      // end

      assertThat(result).isEqualTo(Purchase.SOLD);
      assertThat(sale.left()).isEqualTo(99);
    }
  }
}
