package io.ashlar.kv;

import io.ashlar.kv.node.Machine;
import io.ashlar.kv.node.Node;
import io.ashlar.kv.node.NodeDisk;
import io.ashlar.network.Cluster;
import io.ashlar.network.simulation.SimulatedTransport;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.testkit.simulation.CrashKind;
import io.ashlar.testkit.simulation.NodeProgram;
import io.ashlar.testkit.simulation.SimulatedNode;
import io.ashlar.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The nodes of a simulated cluster, n0 to n4, with a bucket of each kind. */
final class SimulatedNodes implements NodeProgram {
  static final Duration MAX_SKEW = Duration.ofSeconds(5);
  private static final int PARTITIONS = 8;

  /** A node in its present incarnation. */
  record Incarnation(KvNode node, Bucket<String, String> last, SiblingBucket<String, String> all) {}

  final List<String> names = new ArrayList<>();
  private final Simulation simulation;
  private final BucketOptions options;
  private final BucketStorage storage;
  private final Map<String, Incarnation> incarnations = new HashMap<>();

  /** Learns the name of each node that starts. */
  Consumer<String> onStart = name -> {};

  private final Map<String, Integer> boots = new HashMap<>();

  /**
   * Of all incarnations: a dead process closes nothing, but this JVM must let go of its
   * directories.
   */
  private final List<LsmStore> stores = new ArrayList<>();

  SimulatedNodes(Simulation simulation, int size, BucketOptions options, BucketStorage storage) {
    this.simulation = simulation;
    this.options = options.withStorage(storage);
    this.storage = storage;
    for (int i = 0; i < size; i++) {
      names.add("n" + i);
    }
    names.forEach(name -> simulation.addNode(name, this));
  }

  @Override
  public void start(SimulatedNode node) {
    Cluster cluster =
        Cluster.of(
            node.name(),
            names.stream().map(name -> name + "=" + name + ":7000").toArray(String[]::new));
    KvNodeBuilder builder =
        KvNode.builder(
            storage == BucketStorage.MEMORY
                ? cluster
                : cluster.withDirectory(node.fileSystem().getPath("/data")));
    builder
        .partitions(PARTITIONS)
        .maxCalls(64)
        .maxClockSkew(MAX_SKEW)
        .transport(SimulatedTransport.of(node))
        .clock(node.clock())
        .ticker(node.clock().ticker())
        .random(node.random());
    builder
        .storeMemoryBytes(8 << 20)
        .startupWait(Duration.ofSeconds(node.random().nextBoolean() ? 3 : 0));
    builder.machine(
        new Machine(
            node.executor("disk"),
            () -> "boot " + boots.getOrDefault(node.name(), 0),
            store ->
                store
                    .executor(Runnable::run)
                    .ticker(node.clock().ticker())
                    .random(node.random())
                    .memTableBytes(1 << 16)));
    KvNode started = builder.build();
    NodeDisk disk = started.runtime().loop().disk;
    if (disk != null) {
      stores.add(disk.store);
    }
    incarnations.put(
        node.name(),
        new Incarnation(
            started,
            started.bucket("last", String.class, String.class, options),
            started.siblingBucket("all", String.class, String.class, options)));
    onStart.accept(node.name());
  }

  @Override
  public void crashed(SimulatedNode node, CrashKind kind) {
    incarnations.remove(node.name());
    if (kind != CrashKind.PROCESS_KILL) {
      boots.merge(node.name(), 1, Integer::sum);
    }
  }

  /** Frees what the nodes have held, after the simulation. */
  void release() {
    for (LsmStore store : stores) {
      try {
        store.close();
      } catch (StorageException e) {
        // The disk of a dead node takes nothing more.
      }
    }
  }

  /** Returns the present incarnation of a node, or null if it is down or paused. */
  @Nullable Incarnation incarnation(String name) {
    return simulation.node(name).isPaused() ? null : incarnations.get(name);
  }

  /** Runs a task in the thread of a node. */
  void execute(String name, Runnable task) {
    simulation.node(name).executor().execute(task);
  }

  /** Returns whether all nodes run and have all data that they have acknowledged. */
  boolean areHealthy() {
    return incarnations.size() == names.size()
        && incarnations.values().stream()
            .allMatch(incarnation -> incarnation.node.runtime().loop().node.catchUp.isReadable());
  }

  /** Returns whether any two nodes have the same cells in the partitions that both hold. */
  boolean haveConverged() {
    if (!areHealthy()) {
      return false;
    }
    for (int one = 0; one < names.size(); one++) {
      for (int other = 0; other < one; other++) {
        if (!Arrays.equals(sums(one, other), sums(other, one))) {
          return false;
        }
      }
    }
    return true;
  }

  private long[] sums(int of, int with) {
    return node(of).replica.sumsWith(with, PARTITIONS);
  }

  /** Returns the state machine of a node that is up. */
  Node node(int index) {
    return incarnations.get(names.get(index)).node.runtime().loop().node;
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder(storage + ":");
    incarnations.forEach((name, incarnation) -> {
      Node node = incarnation.node.runtime().loop().node;
      text.append("\n  ").append(name).append(node.catchUp.isReadable() ? " readable" : " copying");
      for (int i = 0; i < names.size(); i++) {
        text.append(", ").append(node.neighbours.describe(i));
      }
    });
    return text.toString();
  }
}
