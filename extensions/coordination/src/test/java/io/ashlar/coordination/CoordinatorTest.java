package io.ashlar.coordination;

import static io.ashlar.coordination.Clients.eventually;
import static io.ashlar.coordination.ConfigStoreContract.KEYS;
import static io.ashlar.coordination.ConfigStoreContract.MAX;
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
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A coordinator's checks of its arguments, its meters, and its behavior in an outage and after
 * closing.
 */
@Timeout(180)
@Tag("server")
class CoordinatorTest {
  @RegisterExtension final Clients clients = new Clients(Backend.RAFT);

  @Test
  void listenerThatThrowsInItsFirstCallIsNotSubscribed() {
    Coordinator coordinator = clients.coordinator();

    assertThatThrownBy(() -> coordinator.registry().source("stock").subscribe(list -> list.get(0)))
        .isInstanceOf(IndexOutOfBoundsException.class);
    assertThat(coordinator.describe()).doesNotContain("stock");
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
  @Tag("long")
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
