package io.ashlar.capacity.planner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The worked system: every result that the two models promise. */
class MicroblogTest {
  private static final double GB = 1e9;
  private static final double TB = 1e12;
  private static final double PB = 1e15;

  private final CapacityModel model = CapacityModel.named("microblog.yaml");

  @Test
  void findsTheExactResults() {
    assertThat(value("reads")).isCloseTo(231_481.48, within(0.005));
    assertThat(value("peak_reads")).isCloseTo(694_444.44, within(0.005));
    assertThat(value("writes")).isCloseTo(4_629.63, within(0.005));
    assertThat(value("peak_writes")).isCloseTo(13_888.9, within(0.05));
    assertThat(value("text_per_day") * 86_400).isCloseTo(200 * GB, within(1.0));
    assertThat(value("text_total")).isCloseTo(365 * TB, within(1.0));
    assertThat(value("images_per_day") * 86_400).isCloseTo(16 * TB, within(1.0));
    assertThat(value("images_total")).isCloseTo(29.2 * PB, within(100.0));
    assertThat(value("storage")).isCloseTo(29.565 * PB, within(100.0));
    assertThat(value("storage_with_copies")).isCloseTo(88.695 * PB, within(100.0));
    assertThat(value("ingress")).isCloseTo(187.5e6, within(1e-3));
    assertThat(value("ingress") * 8).isCloseTo(1.5 * GB, within(1e-2));
    assertThat(value("egress") * 8).isCloseTo(75 * GB, within(1.0));
    assertThat(value("app_servers")).isEqualTo(1_518);
    assertThat(value("database_replicas")).isEqualTo(60);
    assertThat(value("hot_data")).isCloseTo(5.913 * PB, within(100.0));
    assertThat(value("hot_text")).isCloseTo(73 * TB, within(1.0));
    assertThat(value("cache_nodes")).isEqualTo(286);
  }

  @Test
  void followsChangedInputs() {
    assertThat(model.with("hit_ratio", "0 %").value("database_replicas").number()).isEqualTo(300);
    // Sized for reads alone.
    assertThat(model.with("writes_per_user", "0").value("app_servers").number()).isEqualTo(1_491);
    // The egress by the ratio of 100:1 that is commonly stated.
    assertThat(model.with("reads_per_user", "200").value("egress")).hasToString("150 Gbps");
    assertThat(model.with("daily_users", "300M").value("peak_reads"))
        .hasToString("1,041,667 reads/s");
  }

  @Test
  void carriesThePeakAtTheTargetUtilizationAfterTheLossOfAZone() {
    double remaining = value("app_servers") * 2 / 3;

    assertThat((value("peak_reads") + value("peak_writes")) / (remaining * 1_000))
        .isBetween(0.699, 0.7);
  }

  @Test
  void billsStorageAsItFills() {
    CapacityModel steady =
        model
            .with("daily_users", "200 M")
            .with("daily_users_growth", "0 %/year")
            .with("image_size", "200 KB");

    assertThat(value("stored")).isCloseTo(88.695 * PB / 60, within(100.0));
    assertThat(value("storage_cost") * 730 * 3_600)
        .isCloseTo(88.695 * PB / 60 / 2 / GB * 0.021, within(0.01));
    // Once old data expires, the store is as full at the start of a month as at its end.
    assertThat(steady.with("kept", "1 year").forecast("stored_on_average").get(20).median())
        .isCloseTo(88_695.0 / 5, within(1e-6));
    assertThat(steady.forecast("stored").get(35).median())
        .isCloseTo(88.695 * 36 / 60, within(1e-9));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "reads                     | 231,000 reads/s",
        "peak_reads                | 693,000 reads/s",
        "writes                    | 4,630 writes/s",
        "ingress                   | 1.6 Gbps",
        "egress                    | 160 Gbps",
        "storage                   | 30 PB",
        "storage_with_copies       | 90 PB",
        "app_servers               | 700 servers",
        "app_servers_with_headroom | 1,000 servers",
        "database_replicas         | 140 replicas",
        "database_primaries        | 10 primaries",
        "cache_memory              | 1.2 PB",
        "cache_nodes               | 5,000 nodes"
      })
  void printsTheClassicResultsAsTaught(String name, String text) {
    assertThat(CapacityModel.named("microblog-classic").value(name)).hasToString(text);
  }

  @Test
  void shipsAShop() {
    CapacityModel shop = CapacityModel.named("e-commerce");

    assertThat(shop.value("load").number()).isCloseTo(231.48, within(0.005));
    assertThat(shop.value("peak_load").number()).isCloseTo(694.44, within(0.005));
  }

  @Test
  void shipsModelsWithoutMistakes() {
    for (Map.Entry<String, String> shipped : CapacityModel.shipped().entrySet()) {
      assertThat(CapacityModel.named(shipped.getKey()).warnings()).as(shipped.getKey()).isEmpty();
    }
    assertThat(CapacityModel.parse("starter.yaml", CapacityModel.sourceOf("starter")).warnings())
        .isEmpty();
  }

  private double value(String name) {
    return model.value(name).baseValue();
  }
}
