package io.ashlar.coordination;

import static io.ashlar.coordination.Clients.eventually;
import static io.ashlar.coordination.ConfigStoreContract.KEYS;
import static io.ashlar.coordination.ConfigStoreContract.MAX;
import static io.ashlar.coordination.ConfigStoreContract.MIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.testkit.clock.DurationSyntax;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The listeners, validators and parsers of a configuration. */
@Timeout(180)
@Tag("server")
class ConfigStoreTest {
  @RegisterExtension final Clients clients = new Clients(Backend.RAFT);

  @Test
  void listenerThatBlocksOrThrowsDelaysNoOtherAndReachesTheLatestVersion() {
    ConfigStore config = clients.coordinator().config("shop", KEYS);
    CompletableFuture<Boolean> released = new CompletableFuture<>();
    CompletableFuture<Boolean> entered = new CompletableFuture<>();
    List<Integer> blocked = new CopyOnWriteArrayList<>();
    AtomicInteger throwing = new AtomicInteger();
    List<Integer> cancelled = new CopyOnWriteArrayList<>();
    config.subscribe(values -> cancelled.add(values.get(MAX))).close();
    config.subscribe(values -> {
      if (values.get(MAX) == 1) {
        entered.complete(true);
        released.join();
      }
      blocked.add(values.get(MAX));
    });
    config.subscribe(values -> {
      throwing.set(values.get(MAX));
      if (values.version() > 0) {
        throw new AssertionError("a listener has a bug");
      }
    });

    config.update(values -> values.with(MAX, 1));
    entered.join();
    IntStream.rangeClosed(2, 9).forEach(max -> config.update(values -> values.with(MAX, max)));
    eventually().until(() -> throwing.get() == 9);
    released.complete(true);

    eventually().until(() -> blocked.equals(List.of(0, 1, 9)));
    assertThat(cancelled).containsExactly(0);
  }

  @Test
  void listenerMayUpdateAndSeesNoThreadLocalOfItsCaller() {
    InheritableThreadLocal<String> user = new InheritableThreadLocal<>();
    user.set("ann");
    ConfigStore config = clients.coordinator().config("shop", KEYS);
    CompletableFuture<String> seen = new CompletableFuture<>();
    config.subscribe(values -> {
      if (values.get(MAX) == 1) {
        config.update(stored -> stored.with(MAX, 2));
        seen.complete(String.valueOf(user.get()));
      }
    });

    config.update(values -> values.with(MAX, 1));

    assertThat(seen.join()).isEqualTo("null");
    user.remove();
  }

  @Test
  void validatorMayRelateKeysAndThrowAnything() {
    ConfigStore config =
        clients
            .coordinator()
            .config(
                "shop",
                KEYS.withValidator(
                    values -> assertThat(values.get(MIN)).isLessThanOrEqualTo(values.get(MAX))));

    assertThatThrownBy(() -> config.update(values -> values.with(MIN, 1)))
        .isInstanceOf(InvalidConfigException.class);
    assertThat(
            config
                .update(values -> values.with(MIN, 1).with(MAX, 1).with("password", "secret"))
                .toString())
        .doesNotContain("secret");
  }

  @Test
  void valuesAreParsedStrictly() {
    ConfigKey<Duration> time = ConfigKey.ofDuration("a", Duration.ZERO);
    ConfigKey<Boolean> flag = ConfigKey.ofBoolean("a", false);
    Function<String, ConfigSnapshot> text = value -> new ConfigSnapshot(1, Map.of("a", value));

    DurationSyntax.check(value -> text.apply(value).get(time), InvalidConfigException.class);
    assertThat(text.apply("5m ").get(time)).hasMinutes(5);
    assertThat(text.apply("").with(time, Duration.ofMillis(1500)).get(time)).hasMillis(1500);
    assertThat(text.apply("TRUE").get(flag)).isTrue();
    assertThat(text.apply("7").get(ConfigKey.ofLong("a", 0))).isEqualTo(7);
    assertThat(text.apply(" x").get(ConfigKey.ofString("a", ""))).isEqualTo(" x");
    Map.of(
            "yes",
            flag,
            "30",
            time,
            "1d",
            ConfigKey.ofDouble("a", 0),
            "5,000",
            ConfigKey.ofInt("a", 0),
            "x",
            ConfigKey.of("a", "", any -> null, any -> any))
        .forEach((value, key) ->
            assertThatThrownBy(() -> text.apply(value).get(key))
                .isInstanceOf(InvalidConfigException.class)
                .hasMessageContaining("a=" + value));
  }
}
