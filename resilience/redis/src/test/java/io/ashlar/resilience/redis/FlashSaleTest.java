package io.ashlar.resilience.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.testkit.redis.RedisServer;
import io.lettuce.core.RedisClient;
import io.lettuce.core.api.StatefulRedisConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class FlashSaleTest {
  private static final Duration PATIENCE = Duration.ofSeconds(20);
  private static final Duration HOUR = Duration.ofHours(1);
  private static final int THREADS = 8;
  private static final int BUYERS = 10_000;

  private static RedisServer server;
  private static RedisClient client;
  private static StatefulRedisConnection<String, String> connection;

  @BeforeAll
  static void start() throws Exception {
    server = RedisServer.startOrSkip();
    client = RedisClient.create(server.uri());
    connection = client.connect();
  }

  @AfterAll
  static void stop() throws Exception {
    if (server != null) {
      client.close();
      server.close();
    }
  }

  private static FlashSale sale(String name) {
    return FlashSale.of(connection.async(), name, PATIENCE);
  }

  @Test
  void sellsExactlyAHundredOfAHundredToTenThousandBuyersOneEach() {
    FlashSale sale = sale("phone");
    sale.open(100, HOUR);

    List<CompletableFuture<Map<Purchase, Integer>>> shops = new ArrayList<>();
    for (int i = 0; i < THREADS; i++) {
      int first = i * BUYERS / THREADS;
      shops.add(Clients.start(() -> sell(sale, first)));
    }
    Map<Purchase, Integer> results = new EnumMap<>(Purchase.class);
    shops.forEach(
        shop -> shop.join().forEach((result, count) -> results.merge(result, count, Integer::sum)));

    assertThat(results)
        .containsOnly(
            Map.entry(Purchase.SOLD, 100),
            Map.entry(Purchase.ALREADY_BOUGHT, 100),
            Map.entry(Purchase.SOLD_OUT, BUYERS - 100));
    assertThat(sale.left()).isZero();
  }

  /** Each shop serves buyers of its own; who has got a piece asks for another. */
  private static Map<Purchase, Integer> sell(FlashSale sale, int first) {
    Map<Purchase, Integer> results = new EnumMap<>(Purchase.class);
    for (int buyer = first; buyer < first + BUYERS / THREADS; buyer++) {
      Purchase result = sale.buy("buyer " + buyer);
      results.merge(result, 1, Integer::sum);
      if (result == Purchase.SOLD) {
        results.merge(sale.buy("buyer " + buyer), 1, Integer::sum);
      }
    }
    return results;
  }

  @Test
  void resellsAReturnedItem() {
    FlashSale sale = sale("book");
    sale.open(1, HOUR);
    sale.buy("ann");

    assertThat(sale.buy("bob")).isEqualTo(Purchase.SOLD_OUT);
    assertThat(sale.giveBack("bob")).isFalse();
    assertThat(sale.giveBack("ann")).isTrue();
    assertThat(sale.giveBack("ann")).isFalse();

    assertThat(sale.left()).isEqualTo(1);
    assertThat(sale.buy("bob")).isEqualTo(Purchase.SOLD);
  }

  @Test
  void reopeningChangesNothing() {
    FlashSale sale = sale("lamp");
    assertThat(sale.buy("ann")).isEqualTo(Purchase.CLOSED);
    assertThat(sale.left()).isZero();

    assertThat(sale.open(5, HOUR)).isTrue();
    sale.buy("ann");

    assertThat(sale.open(5, HOUR)).isFalse();
    assertThat(sale.left()).isEqualTo(4);
    assertThat(sale.buy("ann")).isEqualTo(Purchase.ALREADY_BOUGHT);
  }

  @Test
  void expiresWhenTheSaleEnds() {
    sale("chair").open(5, HOUR);
    sale("chair").buy("ann");

    assertThat(connection.sync().pttl("ashlar:sale:chair"))
        .isPositive()
        .isLessThanOrEqualTo(HOUR.toMillis());
  }

  @Test
  void sellsNothingWithoutRedis() throws Exception {
    try (RedisServer mortal = RedisServer.startOrSkip();
        RedisClient client = RedisClient.create(mortal.uri())) {
      FlashSale sale = FlashSale.of(client.connect().async(), "phone", Duration.ofMillis(50));
      mortal.kill();

      assertThatThrownBy(() -> sale.buy("ann"))
          .isInstanceOf(RedisUnavailableException.class)
          .hasMessageContaining("ashlar:sale:phone");
    }
  }

  @Test
  void rejectsOptionsOutOfRange() {
    FlashSale sale = sale("x");

    assertThatIllegalArgumentException().isThrownBy(() -> sale.open(0, HOUR));
    assertThatIllegalArgumentException().isThrownBy(() -> sale.open(1_000_000_001, HOUR));
    assertThatIllegalArgumentException().isThrownBy(() -> sale.open(1, Duration.ZERO));
    assertThatIllegalArgumentException().isThrownBy(() -> sale.open(1, Duration.ofDays(367)));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> FlashSale.of(connection.async(), "x", Duration.ZERO));
    assertThat(sale).hasToString("FlashSale[key=ashlar:sale:x]");
  }
}
