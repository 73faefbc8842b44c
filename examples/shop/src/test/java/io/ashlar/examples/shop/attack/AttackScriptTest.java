package io.ashlar.examples.shop.attack;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.examples.shop.RunningShop;
import io.ashlar.examples.shop.ShopApplication;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class AttackScriptTest {
  /** The buckets of production, but without a refill, so that a slow machine can exhaust them. */
  static final Map<String, String> LIMITS =
      Map.of(
          "shop.limits.address.permits", "1",
          "shop.limits.address.period", "1h",
          "shop.limits.address.burst", "1500",
          "shop.limits.login.period", "1d",
          "ashlar.guards.orders.rate-limit.period", "1d");

  @Test
  @Tag("long")
  void everyAttackIsStopped() throws IOException {
    ByteArrayOutputStream table = new ByteArrayOutputStream();
    try (RunningShop shop = new RunningShop(ShopApplication.class, LIMITS)) {
      boolean areStopped = AttackScript.run(shop.visitor(), new PrintStream(table, true, UTF_8));

      System.out.println(table);
      assertThat(areStopped).as(table::toString).isTrue();
    }
  }

  @Test
  void documentListsEveryAttack() {
    assertThat(Path.of("docs/attacks.md"))
        .content()
        .contains(
            Attacks.ALL.stream()
                .map(attack -> "| " + attack.name() + " | " + attack.defence() + " |")
                .toList());
  }
}
