package io.ashlar.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.kv.SimulatedNodes.Incarnation;
import io.ashlar.kv.clock.HybridLogicalClock;
import io.ashlar.kv.node.KeyContext;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.simulation.FaultBudget;
import io.ashlar.testkit.simulation.FaultKind;
import io.ashlar.testkit.simulation.Latency;
import io.ashlar.testkit.simulation.PlannedFault;
import io.ashlar.testkit.simulation.Simulation;
import io.ashlar.testkit.simulation.SimulationCheck;
import io.ashlar.testkit.simulation.Swarm;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Three to five nodes and three clients in a world of faults. It is the code of production over a
 * simulated network, disk and clock.
 *
 * <p>What may fail at the same time depends on the storage, because it decides what a failure
 * destroys. Failures that destroy nothing strike any nodes. Those that destroy acknowledged data
 * strike one node at a time, and the next only when all nodes have all data again: more than that
 * is beyond the promise of W = 2.
 */
final class SimulatedCluster {
  static final Duration FAULTS = Duration.ofSeconds(60);
  private static final Duration HEALING = Duration.ofSeconds(60);
  private static final long PATIENCE_NANOS = Duration.ofSeconds(8).toNanos();
  private static final int CLIENTS = 3;
  private static final int KEYS = 4;
  private static final Set<FaultKind> HARMLESS =
      EnumSet.of(
          FaultKind.PARTITION,
          FaultKind.ONE_WAY_PARTITION,
          FaultKind.SLOW_LINK,
          FaultKind.LINK_PAUSE,
          FaultKind.CONNECTION_RESET,
          FaultKind.HALF_OPEN,
          FaultKind.NODE_PAUSE,
          FaultKind.CLOCK_DRIFT,
          FaultKind.CLOCK_JUMP);

  /** The clocks of the nodes. */
  enum Clocks {
    /** All show the same time. */
    STEADY,
    /** They drift, and jump by up to a second. */
    UNSTEADY,
    /** In addition, one of them is wrong by an hour for a while. */
    WRONG
  }

  /**
   * The subject of a run.
   *
   * @param storage of both buckets; null to draw it from the seed
   * @param clocks the clocks of the nodes
   * @param slowDisks whether a write takes long to reach the disk, and crashes are frequent
   */
  record Setting(@Nullable BucketStorage storage, Clocks clocks, boolean slowDisks) {
    static Setting ofDefaults() {
      return new Setting(null, Clocks.UNSTEADY, false);
    }

    Setting with(BucketStorage chosen) {
      return new Setting(chosen, clocks, slowDisks);
    }

    Setting with(Clocks chosen) {
      return new Setting(storage, chosen, slowDisks);
    }

    Setting withSlowDisks() {
      return new Setting(storage, clocks, true);
    }

    SimulationCheck check() {
      return SimulationCheck.of(
              simulation -> {
                SimulatedCluster cluster = new SimulatedCluster(simulation, this);
                try {
                  cluster.run();
                } finally {
                  cluster.nodes.release();
                }
              })
          .withOptions(builder -> {
            builder.disk(node -> CrashFileSystem.create());
            if (slowDisks) {
              builder.diskTime(Latency.exponential(Duration.ofMillis(10), Duration.ofMillis(40)));
            }
          });
    }
  }

  private final Simulation simulation;
  private final Setting setting;
  private final BucketStorage storage;
  private final SeededRandom random;
  private final SimulatedNodes nodes;
  private final Calls calls = new Calls();
  private final SiblingWrites siblings = new SiblingWrites();
  private Versions<String> foreign =
      new Versions<>(List.of(), new KeyContext(new byte[0], new byte[] {0}));
  private String foreignKey = "";
  private @Nullable String violation;

  /** Reads of some time ago, for slow clients. */
  private final Map<String, Versions<String>> old = new HashMap<>();

  private boolean calling = true;
  private int written;

  private SimulatedCluster(Simulation simulation, Setting setting) {
    this.simulation = simulation;
    this.setting = setting;
    this.random = simulation.random("clients");
    BucketStorage[] all = BucketStorage.values();
    this.storage = setting.storage != null ? setting.storage : all[random.nextInt(all.length)];
    BucketOptions options = BucketOptions.ofDefaults();
    int size = 3 + random.nextInt(3);
    this.nodes = new SimulatedNodes(simulation, size, options, storage);
  }

  private void run() {
    simulation.always("siblings are kept and replaced", this::hasNoViolation);
    assertThat(simulation.runUntil(nodes::areHealthy, Duration.ofSeconds(20)))
        .as("the cluster has formed")
        .isTrue();
    for (int client = 0; client < CLIENTS; client++) {
      callLater(client);
    }
    nodes.onStart = this::callWhileItStarts;
    beginFaults();
    simulation.runFor(FAULTS);

    simulation.faults().cease();
    simulation.network().heal();
    simulation.runFor(Duration.ofSeconds(5));
    calling = false;
    simulation.runFor(Duration.ofSeconds(10));
    for (int i = 0; i < KEYS; i++) {
      duel(0, "k" + i);
    }
    simulation.runFor(Duration.ofSeconds(5));
    assertThat(simulation.runUntil(nodes::haveConverged, HEALING))
        .as("all replicas have the same data: %s", nodes)
        .isTrue();
    readEverything();
    assertThat(calls.violation()).isNull();
    assertThat(calls.succeeded()).isGreaterThan(calls.size() / 10);
    checkTimestamps();
  }

  private boolean hasNoViolation() {
    if (violation != null) {
      throw new AssertionError(violation);
    }
    return true;
  }

  // Faults

  private void beginFaults() {
    Set<FaultKind> kinds = EnumSet.copyOf(HARMLESS);
    if (setting.clocks == Clocks.STEADY) {
      kinds.removeAll(List.of(FaultKind.CLOCK_DRIFT, FaultKind.CLOCK_JUMP));
    }
    Set<FaultKind> destroying = EnumSet.of(FaultKind.DISK_LOSS);
    boolean synced = storage == BucketStorage.SYNC;
    (storage == BucketStorage.MEMORY ? destroying : kinds).add(FaultKind.PROCESS_KILL);
    (synced ? kinds : destroying).add(FaultKind.POWER_LOSS);
    if (synced) {
      kinds.add(FaultKind.POWER_LOSS_AT_OPERATION);
      kinds.add(FaultKind.BLACKOUT);
    }
    simulation
        .faults()
        .budget(new FaultBudget(nodes.names.size(), 0, 200, Duration.ofSeconds(1), Duration.ZERO))
        .unleash(withCrashes(Swarm.draw(simulation.random("swarm"), kinds)), FAULTS);
    SeededRandom chance = simulation.random("destruction");
    List<FaultKind> choice = List.copyOf(new ArrayList<>(destroying));
    for (int second = 3; second < FAULTS.toSeconds(); second += 3 + chance.nextInt(8)) {
      FaultKind kind = choice.get(chance.nextInt(choice.size()));
      String name = nodes.names.get(chance.nextInt(nodes.names.size()));
      Duration lasting = Duration.ofMillis(100 + chance.nextInt(3_000));
      simulation.executor().schedule(() -> destroy(kind, name, lasting), second, TimeUnit.SECONDS);
    }
    if (setting.clocks == Clocks.WRONG) {
      simulation.executor().schedule(() -> setClock(1), 10, TimeUnit.SECONDS);
      simulation.executor().schedule(() -> setClock(-1), 40, TimeUnit.SECONDS);
    }
  }

  private Swarm withCrashes(Swarm swarm) {
    Map<FaultKind, Duration> intervals = new EnumMap<>(FaultKind.class);
    swarm
        .meanIntervals()
        .forEach((kind, interval) -> {
          boolean crash = !HARMLESS.contains(kind);
          intervals.put(kind, crash ? Duration.ofSeconds(setting.slowDisks ? 3 : 10) : interval);
        });
    return new Swarm(swarm.conditions(), intervals);
  }

  private void destroy(FaultKind kind, String name, Duration lasting) {
    if (nodes.areHealthy()) {
      simulation.reached("data destroyed");
      simulation
          .faults()
          .plan(new PlannedFault(kind, simulation.elapsed(), lasting, List.of(name), 0));
    }
  }

  private void setClock(int hours) {
    simulation.node(nodes.names.get(0)).clock().jump(Duration.ofHours(hours));
  }

  // Clients

  private void callLater(int client) {
    callAfter(5 + random.nextInt(100), client, "k" + random.nextInt(KEYS), false);
  }

  /** A node that has just started is where most mistakes show. */
  private void callWhileItStarts(String name) {
    for (int i = 0; i < 4; i++) {
      String key = "k" + i;
      simulation
          .executor()
          .schedule(
              () -> {
                Incarnation incarnation = nodes.incarnation(name);
                Versions<String> read = old.get(key);
                if (calling && incarnation != null && read != null) {
                  nodes.execute(
                      name, () -> replace(incarnation, key, read, read.values(), () -> {}));
                }
              },
              random.nextInt(20),
              TimeUnit.MILLISECONDS);
    }
  }

  private void callAfter(int millis, int client, String key, boolean onlyRead) {
    simulation
        .executor()
        .schedule(
            () -> {
              if (calling) {
                call(client, key, onlyRead);
              }
            },
            millis,
            TimeUnit.MILLISECONDS);
  }

  private void call(int client, String key, boolean onlyRead) {
    String name = nodes.names.get(random.nextInt(nodes.names.size()));
    Incarnation incarnation = nodes.incarnation(name);
    if (incarnation == null) {
      callLater(client);
      return;
    }
    boolean[] ended = {false};
    Runnable next =
        () -> {
          if (!ended[0]) {
            ended[0] = true;
            callLater(client);
          }
        };
    simulation.executor().schedule(next, PATIENCE_NANOS, TimeUnit.NANOSECONDS);
    nodes.execute(
        name,
        () -> {
          int choice = random.nextInt(30);
          if (onlyRead) {
            read(incarnation, client, key, next);
          } else if (choice == 0) {
            duel(client, key);
            next.run();
          } else if (choice <= 10) {
            replaceSiblings(incarnation, key, next);
          } else if (choice <= 15) {
            read(incarnation, client, key, next);
          } else if (choice <= 20) {
            // The next read follows immediately, and perhaps at another node.
            Runnable again =
                () -> {
                  if (!ended[0]) {
                    ended[0] = true;
                    callAfter(0, client, key, true);
                  }
                };
            read(incarnation, client, key, again);
          } else {
            write(incarnation, client, key, next);
          }
        });
  }

  private long now() {
    return simulation.elapsed().toNanos();
  }

  private void read(Incarnation incarnation, int client, String key, Runnable next) {
    Calls.Call call = calls.begin(client, key, false, null, now());
    incarnation
        .last()
        .getAsync(key)
        .whenComplete((value, failure) -> {
          if (failure == null) {
            call.value = value;
            call.end = now();
            simulation.reached("read");
          } else {
            reached(failure);
          }
          next.run();
        });
  }

  private void write(Incarnation incarnation, int client, String key, Runnable next) {
    String value = random.nextInt(5) == 0 ? null : "v" + ++written;
    Calls.Call call = calls.begin(client, key, true, value, now());
    CompletableFuture<?> result =
        value == null
            ? incarnation.last().deleteAsync(key)
            : incarnation.last().putAsync(key, value);
    result.whenComplete((nothing, failure) -> {
      if (failure == null) {
        call.end = now();
        simulation.reached("write");
      } else {
        call.rejected = isRejection(failure);
        reached(failure);
      }
      next.run();
    });
  }

  /**
   * Writes at two nodes at the same instant, so that the timestamps are equal if the clocks are.
   */
  private void duel(int client, String key) {
    for (int i = 0; i < 2; i++) {
      String name = nodes.names.get(i);
      Incarnation incarnation = nodes.incarnation(name);
      if (incarnation != null) {
        nodes.execute(name, () -> write(incarnation, client, key, () -> {}));
      }
    }
  }

  private static boolean isRejection(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    return !(cause instanceof UnknownWriteOutcomeException);
  }

  private void reached(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (!(cause instanceof KvException)) {
      throw new AssertionError("a call has failed with", cause);
    }
    simulation.reached(cause.getClass().getSimpleName());
  }

  /** Reads a key and writes or deletes with the context, after a while in which others write. */
  private void replaceSiblings(Incarnation incarnation, String key, Runnable next) {
    long start = now();
    incarnation
        .all()
        .getAsync(key)
        .whenComplete((versions, failure) -> {
          if (failure != null) {
            reached(failure);
            next.run();
            return;
          }
          check(key, versions, start);
          int pause = random.nextInt(40);
          incarnation
              .node()
              .runtime()
              .settings()
              .transport()
              .executor()
              .schedule(
                  () -> replace(incarnation, key, versions, next), pause, TimeUnit.MILLISECONDS);
        });
  }

  private void check(String key, Versions<String> versions, long start) {
    simulation.reached(versions.values().size() > 1 ? "siblings" : "single value");
    if (violation == null) {
      violation = siblings.violation(key, versions.values(), start);
    }
  }

  private void replace(
      Incarnation incarnation, String key, Versions<String> versions, Runnable next) {
    int choice = random.nextInt(20);
    if (choice < 2) { // a mistake of the client
      replace(
          incarnation, key, foreign, foreignKey.equals(key) ? foreign.values() : List.of(), next);
    } else {
      Versions<String> used = choice < 5 ? old.getOrDefault(key, versions) : versions;
      replace(incarnation, key, used, used.values(), next);
    }
    foreign = versions;
    foreignKey = key;
    if (choice == 6 || !old.containsKey(key)) {
      old.put(key, versions);
    }
  }

  private void replace(
      Incarnation incarnation,
      String key,
      Versions<String> used,
      List<String> seen,
      Runnable next) {
    String value = random.nextInt(8) == 0 ? null : "s" + ++written;
    SiblingWrites.Write write = siblings.begin(key, value, seen, now());
    CompletableFuture<?> result =
        value == null
            ? incarnation.all().deleteAsync(key, used.context())
            : incarnation.all().putAsync(key, value, used.context());
    result.whenComplete((nothing, failure) -> {
      if (failure == null) {
        write.end = now();
      } else if (failure instanceof IllegalArgumentException) {
        write.rejected = true;
        simulation.reached("context of another key rejected");
      } else {
        write.rejected = isRejection(failure);
        reached(failure);
      }
      next.run();
    });
  }

  // Checks at the end

  private void readEverything() {
    Set<String> missing = new HashSet<>();
    for (String name : nodes.names) {
      Incarnation incarnation = nodes.incarnation(name);
      for (int i = 0; i < KEYS; i++) {
        String key = "k" + i;
        missing.add(name + key);
        missing.add(name + key + " siblings");
        nodes.execute(
            name,
            () -> {
              int client = 100 + nodes.names.indexOf(name);
              read(incarnation, client, key, () -> missing.remove(name + key));
              long start = now();
              incarnation
                  .all()
                  .getAsync(key)
                  .thenAccept(versions -> {
                    check(key, versions, start);
                    missing.remove(name + key + " siblings");
                  });
            });
      }
    }
    assertThat(simulation.runUntil(missing::isEmpty, Duration.ofSeconds(10)))
        .as("reads after healing end: %s", missing)
        .isTrue();
  }

  /** No node has taken part in a future that only a wrong clock has seen. */
  private void checkTimestamps() {
    long limit = simulation.instantSource().millis() + 2 * SimulatedNodes.MAX_SKEW.toMillis();
    for (int i = 0; i < nodes.names.size(); i++) {
      assertThat(HybridLogicalClock.millis(nodes.node(i).coordinator.clock.latest()))
          .as("time of %s", nodes.names.get(i))
          .isLessThan(limit);
    }
  }
}
