package io.ashlar.coordination;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.conventions.FormatSample;
import io.ashlar.coordination.raft.RaftCoordinator;
import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.network.Cluster;
import io.ashlar.raft.RaftNode;
import io.ashlar.raft.map.KeyValue;
import io.ashlar.raft.map.MapStateMachine;
import io.ashlar.raft.map.ReplicatedMap;
import io.ashlar.testkit.process.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads data that an earlier build has written; see {@code docs/compatibility.md}. */
class FormatSamplesTest {
  private static final Endpoint INSTANCE =
      Endpoint.of("stock 1/ü", "stock-1.example", 8080)
          .withWeight(3)
          .withZone("east")
          .withPriority(2)
          .withMetadata(Map.of("version", "a=b"));

  private static final Instant WRITTEN = Instant.parse("2026-01-01T00:00:00Z");
  private static final Instant END_OF_LEASE = WRITTEN.plusSeconds(10);
  private static final ConfigKey<String> GREETING = ConfigKey.ofString("greeting", "");
  private static final ConfigKey<Duration> TIMEOUT = ConfigKey.ofDuration("timeout", Duration.ZERO);
  private static final ConfigKey<Double> SHARE = ConfigKey.ofDouble("rollout.share", 0);
  private static final String TEXT = " grüße = \\ #\nsecond line";

  @TempDir Path directory;

  private final RaftNode node =
      RaftNode.builder(Cluster.of("a", "a=localhost:" + FreePorts.next()))
          .inMemory()
          .stateMachine(new MapStateMachine())
          .timeout(Duration.ofMinutes(1))
          .build();
  private final ReplicatedMap map = ReplicatedMap.of(node.client());
  private final Coordinator coordinator = RaftCoordinator.of(map);

  @BeforeEach
  void restore() throws Exception {
    node.awaitLeader();
    FormatSample.extract("map-cb6c7eed1.zip", directory, this::record);
    Path keys = directory.resolve("keys");
    try (Stream<Path> files = Files.walk(keys)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        map.put(keys.relativize(file).toString().replace('\\', '/'), Files.readAllBytes(file));
      }
    }
  }

  @AfterEach
  void close() {
    coordinator.close();
    map.close();
    node.close();
  }

  @Test
  void configurationKeepsItsValues() {
    ConfigStore config = coordinator.config("shop", ConfigOptions.of(GREETING, TIMEOUT, SHARE));

    assertThat(config.get(GREETING)).isEqualTo(TEXT);
    assertThat(config.get(TIMEOUT)).isEqualTo(Duration.ofMillis(1_500));
    assertThat(config.get(SHARE)).isEqualTo(0.25);
  }

  @Test
  void workerNumberStaysLeasedUntilItsLimit() {
    assertThatThrownBy(() -> idsAt(END_OF_LEASE.minusMillis(1)))
        .isInstanceOf(IdUnavailableException.class);
    assertThat(idsAt(END_OF_LEASE)).isNotNull();
  }

  @Test
  void idsKeepTheirEpochAndTheirLayout() throws IOException {
    long earlier = Long.parseLong(Files.readString(directory.resolve("id")));
    IdOptions options = IdOptions.ofDefaults();

    assertThat(SnowflakeId.parse(earlier, options.epoch()))
        .isEqualTo(new SnowflakeId(WRITTEN, 7, 1));
    assertThat(idsAt(END_OF_LEASE.plusMillis(1)).next()).isGreaterThan(earlier);
    assertThatIllegalArgumentException()
        .isThrownBy(
            () -> coordinator.ids("orders", options.withEpoch(options.epoch().minusSeconds(1))))
        .withMessageContaining("have the epoch");
  }

  @Test
  void lookupFindsOnlyTheHealthyInstance() {
    assertThat(coordinator.registry().lookup("stock")).containsExactly(INSTANCE);
  }

  @Test
  void restartedInstanceReplacesItsOwnKey() {
    coordinator.registry().register("stock", INSTANCE);

    assertThat(map.list("ashlar/services/").entries()).hasSize(2);
  }

  @Test
  void lockOfAnEarlierBuildExcludesThisOne() throws IOException {
    map.lock(Files.readString(directory.resolve("lock"))).tryAcquire().orElseThrow();

    assertThat(coordinator.lock("nightly report").tryAcquire()).isEmpty();
  }

  private IdGenerator idsAt(Instant now) {
    return coordinator.ids(
        "orders", IdOptions.ofDefaults().withWorkers(7, 7).withClock(InstantSource.fixed(now)));
  }

  private void record() throws IOException {
    coordinator
        .config("shop", ConfigOptions.of())
        .update(values ->
            values.with(GREETING, TEXT).with(TIMEOUT, Duration.ofMillis(1_500)).with(SHARE, 0.25));
    IdGenerator ids = idsAt(WRITTEN);
    ids.next();
    Files.writeString(directory.resolve("id"), Long.toString(ids.next()));
    coordinator.registry().register("stock", INSTANCE);
    coordinator
        .registry()
        .register("stock", Endpoint.of("unhealthy", "stock-2.example", 8080))
        .setHealthy(false);
    eventually(() -> assertThat(coordinator.registry().lookup("stock")).containsExactly(INSTANCE));
    for (KeyValue entry : map.list("").entries()) {
      Path file = directory.resolve("keys").resolve(entry.key());
      Files.createDirectories(file.getParent());
      Files.write(file, entry.value());
    }

    // The map does not list its locks, so the name is confirmed by a collision.
    String lock = "ashlar/locks/nightly report";
    coordinator.lock("nightly report").acquire();
    assertThat(map.lock(lock).tryAcquire()).isEmpty();
    Files.writeString(directory.resolve("lock"), lock);
  }
}
