package io.ashlar.coordination;

import static io.ashlar.coordination.Clients.eventually;
import static io.ashlar.coordination.ConfigStoreContract.KEYS;
import static io.ashlar.coordination.ConfigStoreContract.MAX;
import static io.ashlar.coordination.ConfigStoreContract.MIN;
import static io.ashlar.coordination.ServiceRegistryContract.A;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ashlar.coordination.consul.ConsulCoordinator;
import io.ashlar.loadbalancer.Endpoint;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The user's code, the operator's files and mistakes in options. */
@Timeout(180)
class EverydayTroubleTest {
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
  void listenerThatThrowsInItsFirstCallIsNotSubscribed() {
    Coordinator coordinator = clients.coordinator();

    assertThatThrownBy(() -> coordinator.registry().source("stock").subscribe(list -> list.get(0)))
        .isInstanceOf(IndexOutOfBoundsException.class);
    assertThat(coordinator.describe()).doesNotContain("stock");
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

  @Test
  void mistakesAreRejectedWithTheirValue() {
    Coordinator coordinator = clients.coordinator();
    CoordinationOptions options = CoordinationOptions.ofDefaults();
    IdOptions ids = IdOptions.ofDefaults();
    Map<String, ThrowingCallable> mistakes = new LinkedHashMap<>();
    mistakes.put("blank", () -> options.withName(" "));
    mistakes.put("prefix=/shop", () -> options.withPrefix("/shop"));
    mistakes.put("timeToLive=PT0S", () -> options.withTimeToLive(Duration.ZERO));
    mistakes.put("timeout=", () -> options.withTimeout(Duration.ofSeconds(Long.MAX_VALUE)));
    mistakes.put("distinct names", () -> ConfigOptions.of(MAX, MAX));
    mistakes.put("key=a b", () -> ConfigKey.ofInt("a b", 0));
    mistakes.put(
        "the default a=0", () -> ConfigKey.ofInt("a", 0).validIf(n -> n > 0, "must be positive"));
    mistakes.put("workers=0 to 1024", () -> ids.withWorkers(0, 1024));
    mistakes.put("workers=-1", () -> ids.withWorkers(-1, 1));
    mistakes.put("workers=2 to 1", () -> ids.withWorkers(2, 1));
    mistakes.put(
        "epoch=", () -> coordinator.ids("a", ids.withEpoch(Instant.now().plusSeconds(3600))));
    mistakes.put(
        "41, 10 and 12 bits",
        () -> coordinator.ids("a", ids.withEpoch(Instant.parse("1900-01-01T00:00:00Z"))));
    mistakes.put("worker=1024", () -> SnowflakeId.compose(0, 1024, 0));
    mistakes.put("sequence=-1", () -> SnowflakeId.compose(0, 0, -1));
    mistakes.put("id=-1", () -> SnowflakeId.parse(-1, Instant.EPOCH));
    mistakes.put("has 0 characters", () -> coordinator.lock(""));
    mistakes.put("has 201 characters", () -> coordinator.lock("x".repeat(201)));
    mistakes.put("service=a/b", () -> coordinator.registry().source("a/b"));
    mistakes.put(
        "0.0.0.0", () -> coordinator.registry().register("a", Endpoint.of("a", "0.0.0.0", 80)));
    mistakes.put("::", () -> coordinator.registry().register("a", Endpoint.of("a", "::", 80)));
    mistakes.put(":0", () -> coordinator.registry().register("a", Endpoint.of("a", "host", 0)));
    mistakes.put("http://localhost:8500", () -> ConsulCoordinator.of(URI.create("localhost:8500")));

    mistakes.forEach((message, mistake) ->
        assertThatThrownBy(mistake, message)
            .isInstanceOf(IllegalArgumentException.class)
            .hasMessageContaining(message));
    assertThat(options.toString()).contains("prefix=ashlar");
  }

  @Test
  void everythingFailsAfterClosingExceptForReadsFromMemory() {
    Coordinator coordinator = clients.coordinator();
    ConfigStore config = coordinator.config("shop", KEYS);
    IdGenerator ids = coordinator.ids("orders", IdOptions.ofDefaults());
    DistributedLock.Hold hold = coordinator.lock("report").acquire();
    coordinator.registry().register("stock", A);
    coordinator.registry().source("stock").subscribe(list -> {});
    assertThat(coordinator.describe())
        .contains("is held by", "token", "is active", "has the instances", "has version 0");

    coordinator.close();
    coordinator.close();

    assertThat(config.get(MAX)).isZero();
    assertThat(coordinator.describe()).endsWith("closed");
    CompletableFuture<Boolean> lost = new CompletableFuture<>();
    hold.onLost(() -> lost.complete(true));
    assertThat(lost).isDone();
    List.<ThrowingCallable>of(
            ids::next,
            () -> config.update(values -> values),
            coordinator.lock("a")::acquire,
            () -> coordinator.registry().lookup("stock"),
            () -> coordinator.config("shop", KEYS))
        .forEach(call ->
            assertThatThrownBy(call)
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("closed"));
  }

  @Test
  void metersAreKeptApartByNameAndRemovedByClosing() {
    SimpleMeterRegistry meters = new SimpleMeterRegistry();
    Coordinator coordinator = clients.coordinator();
    Coordinator other =
        clients.coordinator(clients.backend.port(), clients.options.withName("other"));
    new CoordinationMetrics(coordinator).bindTo(meters);
    new CoordinationMetrics(other).bindTo(meters);

    coordinator.lock("report").acquire();

    assertThat(meters.get("ashlar.coordination.locks.held").tag("name", "default").gauge().value())
        .isEqualTo(1);
    assertThat(
            meters
                .get("ashlar.coordination.locks.acquired")
                .tag("name", "other")
                .functionCounter()
                .count())
        .isZero();

    coordinator.close();
    other.close();
    assertThat(meters.getMeters()).isEmpty();
  }

  @Test
  @Tag("ci")
  void idsEndWithTheirLeaseDuringAnOutageAndContinueAfterIt() {
    Cable cable = clients.cable();
    Coordinator coordinator =
        clients.coordinator(
            cable.port(), clients.options.withTimeToLive(Clients.SHORT).withTimeout(Clients.SHORT));
    IdGenerator ids =
        eventually()
            .ignoreExceptions()
            .until(() -> coordinator.ids("orders", IdOptions.ofDefaults()), any -> true);

    cable.cut();
    eventually()
        .until(() ->
            catchThrowable(ids::next) instanceof BackendUnavailableException
                && coordinator.stats().outages() > 0);
    cable.heal();

    eventually()
        .until(() -> catchThrowable(ids::next) == null && coordinator.stats().outages() == 0);
  }

  /** A name that was truncated in the middle of an emoji must not collide with "job?". */
  @Test
  void nameWithAnUnpairedSurrogateIsRejected() {
    Coordinator coordinator = clients.coordinator();
    String name = "job\ud83d";

    List.<ThrowingCallable>of(
            () -> coordinator.lock(name),
            () -> coordinator.registry().register("stock", Endpoint.of(name, "host", 80)))
        .forEach(call -> assertThatThrownBy(call).hasMessageContaining("unpaired surrogate"));
  }
}
