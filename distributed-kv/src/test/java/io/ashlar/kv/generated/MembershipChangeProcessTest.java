package io.ashlar.kv.generated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ashlar.kv.Bucket;
import io.ashlar.kv.ClusterChange;
import io.ashlar.kv.ClusterStatus;
import io.ashlar.kv.Internals;
import io.ashlar.kv.KvClient;
import io.ashlar.kv.NodeState;
import io.ashlar.kv.NotEnoughReplicasException;
import io.ashlar.kv.UnknownOutcomeException;
import io.ashlar.kv.topology.Request;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.process.ChildOutputOnFailure;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Real processes join, leave and are replaced, and a fault strikes during each of these moves. No
 * cold key may be lost or revived, and the calls on hot keys must be linearizable.
 */
@Tag("long")
@Tag("generated")
@ExtendWith(ChildOutputOnFailure.class)
class MembershipChangeProcessTest {
  private static final int COLD_KEYS = 1_500;
  private static final int DELETED_KEYS = 1_000;

  /** More than the hot keys occupy, so this growth shows that a new replica has begun to copy. */
  private static final int COPY_STARTED_BYTES = 50_000;

  /** The limit for one step, such as a restart or a move of a few hundred kilobytes. */
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  /** The number of the client in a {@link PartitionableNetwork}. */
  private static final int CLIENT = ProcessCluster.NAMES.size();

  /** Which packets of a node a partition drops. */
  private enum Direction {
    FROM,
    TO,
    FROM_AND_TO
  }

  @TempDir Path home;
  private ProcessCluster cluster;
  private KvClient client;
  private SeededRandom random;
  private int partitions;

  @BeforeEach
  void createCluster() {
    cluster = new ProcessCluster(home);
  }

  @AfterEach
  void stopCluster() {
    if (client != null) {
      client.close();
    }
    cluster.close();
  }

  @Seeds(1)
  void faultsDuringMovesLoseAndReviveNothing(SeededRandom seeded) throws Exception {
    random = seeded;
    run(
        Tier.select(1, 1, 300),
        List.of(
            MoveFault.WIPE, MoveFault.KILL, MoveFault.WIPE, MoveFault.SUSPEND, MoveFault.KILL_ALL));
  }

  @Seeds(1)
  @Tag("soak")
  void networkPartitionsDuringMovesOverTlsLoseAndReviveNothing(SeededRandom seeded)
      throws Exception {
    assumeTrue(PartitionableNetwork.isSupported(), "needs Linux with user namespaces and iproute2");
    Path hosts =
        Files.writeString(
            home.resolve("client.hosts"),
            PartitionableNetwork.localhostOf(CLIENT) + " localhost\n");
    List<String> command = new ArrayList<>(PartitionableNetwork.IN_NAMESPACE);
    command.addAll(
        List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-Djdk.net.hosts.file=" + hosts,
            InNamespace.class.getName(),
            home.toString(),
            Long.toString(seeded.seed())));
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));

    Process process = builder.start();
    try {
      process.getInputStream().transferTo(System.out);
      assertThat(process.waitFor()).as("the exit status of the run above").isZero();
    } finally {
      process.destroy();
    }
  }

  /** Runs the client and the nodes of the test with partitions. */
  static final class InNamespace {
    private InNamespace() {}

    public static void main(String[] arguments) throws Exception {
      PartitionableNetwork.setUpNamespace();
      MembershipChangeProcessTest test = new MembershipChangeProcessTest();
      test.home = Path.of(arguments[0]);
      test.random = SeededRandom.of(Long.parseLong(arguments[1]));
      test.createCluster();
      try {
        test.cluster.useTlsAndPartitions();
        test.run(30, List.of(MoveFault.PARTITION));
      } finally {
        test.stopCluster();
      }
    }
  }

  private void run(int rounds, List<MoveFault> faults) throws Exception {
    for (String name : cluster.names()) {
      cluster.start(name);
    }
    client = cluster.connect();
    awaitStatus(ClusterStatus::isHealthy);
    Bucket<String, String> bucket = client.bucket("data", String.class, String.class);
    Bucket<String, String> conditional =
        client.conditionalBucket("swaps", String.class, String.class);
    List<String> keys =
        IntStream.range(0, COLD_KEYS + DELETED_KEYS).mapToObj(key -> "cold " + key).toList();
    Map<String, String> expected = new HashMap<>();
    keys.forEach(key -> expected.put(key, key.repeat(2_000)));
    expected.forEach((key, value) -> retry(() -> bucket.put(key, value)));
    // The deletions raise the purge floors, below which an absent key counts as deleted.
    for (String key : keys.subList(COLD_KEYS, keys.size())) {
      retry(() -> bucket.delete(key));
      expected.remove(key);
    }
    polling()
        .until(() -> !bucket.explain(keys.get(keys.size() - 1)).toString().contains("tombstone"));

    for (int round = 0; round < rounds; round++) {
      try (RecordedLoad load = new RecordedLoad(bucket, "hot " + round + ".", random);
          RecordedLoad swaps = new RecordedLoad(conditional, "swapped " + round + ".", random)) {
        String story = moveWith(faults.get(round % faults.size()));
        System.out.printf(
            "round %d: %s; linearizable with %s, and in a conditional bucket with %s%n",
            round + 1, story, load.assertLinearizable(), swaps.assertLinearizable());
      }
      Map<String, String> found = new HashMap<>();
      retry(() -> found.putAll(bucket.getAll(keys)));
      assertThat(
              keys.stream()
                  .filter(key -> !Objects.equals(found.get(key), expected.get(key)))
                  .count())
          .as("cold keys that are lost or revived")
          .isZero();
    }
  }

  /** Carries out one membership change with a fault, and returns what has happened. */
  private String moveWith(MoveFault fault) throws Exception {
    List<String> members = cluster.names();
    List<String> spare =
        ProcessCluster.NAMES.stream().filter(name -> !members.contains(name)).toList();
    boolean joins = members.size() == 3 || (!spare.isEmpty() && random.nextInt(3) > 0);
    boolean leaves = !joins || random.nextBoolean();
    String leaver = SwarmConfiguration.any(random, members);
    ClusterChange change = ClusterChange.leave(leaver);
    if (joins) {
      String joiner = SwarmConfiguration.any(random, spare);
      cluster.start(joiner);
      change =
          leaves
              ? ClusterChange.replace(leaver, cluster.member(joiner))
              : ClusterChange.join(cluster.member(joiner));
    }
    long bytesBefore = totalBytes(client.status());
    Request.Change request = Internals.requestOf(change);
    retry(() -> Internals.runtimeOf(client).request(request));
    boolean isMoving =
        awaitStatus(status ->
                !status.isMoving() || totalBytes(status) > bytesBefore + COPY_STARTED_BYTES)
            .isMoving();

    String victim = SwarmConfiguration.any(random, members);
    String story = fault + " of " + victim;
    if (fault == MoveFault.PARTITION) {
      story = partition(victim);
    } else {
      inject(fault, victim);
    }
    awaitStatus(ClusterStatus::isHealthy);
    if (leaves) {
      cluster.retire(leaver);
    }
    return "%s, %s %s the move".formatted(change, story, isMoving ? "during" : "after");
  }

  /**
   * Cuts a node off until the client has noticed that. The client then changes to its side for a
   * few seconds, where it could read stale values. Returns what has happened.
   */
  private String partition(String victim) {
    Direction direction = Direction.values()[partitions++ % Direction.values().length];
    int cutOff = ProcessCluster.NAMES.indexOf(victim);
    cut(List.of(cutOff), direction);
    awaitUnreachable(victim);
    cluster.network().heal();
    cut(List.of(cutOff, CLIENT), direction);
    Executor later =
        CompletableFuture.delayedExecutor(random.nextInt(2_000, 6_000), TimeUnit.MILLISECONDS);
    CompletableFuture.runAsync(cluster.network()::heal, later).join();
    return "packets " + direction + " " + victim + " dropped";
  }

  private void cut(List<Integer> minority, Direction direction) {
    for (int inside : minority) {
      for (int outside = 0; outside <= CLIENT; outside++) {
        if (!minority.contains(outside) && direction != Direction.TO) {
          cluster.network().cut(inside, outside);
        }
        if (!minority.contains(outside) && direction != Direction.FROM) {
          cluster.network().cut(outside, inside);
        }
      }
    }
  }

  private static long totalBytes(ClusterStatus status) {
    return status.nodes().stream().mapToLong(ClusterStatus.Node::bytes).sum();
  }

  private void inject(MoveFault fault, String victim) throws Exception {
    switch (fault) {
      case KILL -> restart(List.of(victim));
      case KILL_ALL -> restart(cluster.names());
      case WIPE -> wipe(victim);
      case SUSPEND -> {
        cluster.process(victim).suspend();
        awaitUnreachable(victim);
        cluster.process(victim).resume();
      }
      default -> throw new IllegalArgumentException(fault + " exists only in the simulation");
    }
  }

  private void wipe(String victim) throws IOException {
    cluster.killAndWipe(victim);
    awaitUnreachable(victim);
    cluster.start(victim);
  }

  private void restart(List<String> victims) throws IOException {
    victims.forEach(cluster::kill);
    victims.forEach(this::awaitUnreachable);
    for (String victim : victims) {
      cluster.start(victim);
    }
  }

  private void awaitUnreachable(String name) {
    awaitStatus(status ->
        status.nodes().stream()
            .noneMatch(node -> node.name().equals(name) && node.state() != NodeState.UNREACHABLE));
  }

  private ClusterStatus awaitStatus(Predicate<ClusterStatus> condition) {
    return polling().until(Internals.runtimeOf(client)::status, condition);
  }

  /** Repeats an idempotent call, which may exceed the default timeout on a busy machine. */
  private static void retry(Runnable call) {
    polling().untilAsserted(call::run);
  }

  private static ConditionFactory polling() {
    return Awaitility.await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(10))
        .atMost(TIMEOUT)
        .ignoreExceptionsMatching(
            e -> e instanceof NotEnoughReplicasException || e instanceof UnknownOutcomeException);
  }
}
