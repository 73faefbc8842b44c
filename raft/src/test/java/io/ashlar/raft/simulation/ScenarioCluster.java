package io.ashlar.raft.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.raft.NodeStatus;
import io.ashlar.raft.RaftNode;
import io.ashlar.raft.SnapshotTask;
import io.ashlar.raft.StateMachine;
import io.ashlar.raft.engine.Tuning;
import io.ashlar.raft.protocol.Entry;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.simulation.CrashKind;
import io.ashlar.testkit.simulation.Disturbance;
import io.ashlar.testkit.simulation.Latency;
import io.ashlar.testkit.simulation.LinkConditions;
import io.ashlar.testkit.simulation.Simulation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Servers that a test disconnects, crashes and restarts by hand, in virtual time. The invariants of
 * {@link Audit} are checked after every event.
 */
final class ScenarioCluster {
  /** Within this time, servers that can reach each other have a leader. */
  static final Duration ELECTION = Duration.ofSeconds(1);

  /** The time that the course allows for an election. It includes new connections. */
  private static final Duration PATIENCE = Duration.ofSeconds(5);

  private static final Tuning TUNING =
      new Tuning(UnaryOperator.identity(), 1 << 16, 200, 1 << 24, 1 << 10, Long.MAX_VALUE);

  private final Simulation simulation;
  private final SimulatedCluster cluster;
  private final SeededRandom random;
  private final Map<Long, String> applied = new HashMap<>();
  private final Map<Integer, Disturbance> disconnected = new HashMap<>();

  private ScenarioCluster(int servers, long maxLogBytes) {
    simulation = Simulation.builder(servers).disk(node -> CrashFileSystem.create()).build();
    random = simulation.random("lab");
    cluster =
        new SimulatedCluster(
            simulation,
            new ClusterPlan(
                servers, Recorder::new, Duration.ofMillis(150), 0, maxLogBytes, TUNING, false));
    cluster.ambush().end();
    runUntil(cluster.audit()::haveJoined, ELECTION);
  }

  /** Records the commands for the test. Its snapshots are empty. */
  private final class Recorder implements StateMachine {
    @Override
    public byte[] apply(long index, byte[] command) {
      applied.put(index, new String(command, UTF_8));
      return command;
    }

    @Override
    public SnapshotTask snapshot(Path folder) {
      return () -> {};
    }

    @Override
    public void restore(Path folder) {}
  }

  static ScenarioCluster of(int servers) {
    return new ScenarioCluster(servers, Long.MAX_VALUE);
  }

  /** Returns servers that take a snapshot after about ten entries. */
  static ScenarioCluster withSnapshots(int servers) {
    return new ScenarioCluster(servers, 10 * (Entry.OVERHEAD_BYTES + 10));
  }

  /** Returns servers whose network loses one message in ten and delays the others. */
  static ScenarioCluster unreliable(int servers) {
    ScenarioCluster lab = new ScenarioCluster(servers, Long.MAX_VALUE);
    lab.reorder(0);
    return lab;
  }

  private static LinkConditions unreliableLinks() {
    return LinkConditions.ofDefaults()
        .withLatency(Latency.uniform(Duration.ZERO, Duration.ofMillis(27)))
        .withLoss(0.1);
  }

  /** Holds a share of the messages of an unreliable network back, behind later ones. */
  void reorder(double share) {
    simulation.network().conditions(unreliableLinks().withLoss(0));
    cluster.setConditions(unreliableLinks().withReordering(share, Duration.ofMillis(2_200)));
  }

  SeededRandom random() {
    return random;
  }

  void run(Duration time) {
    simulation.runFor(time);
  }

  boolean runUntil(BooleanSupplier condition, Duration limit) {
    return simulation.runUntil(condition, limit);
  }

  Duration elapsed() {
    return simulation.elapsed();
  }

  int size() {
    return cluster.size();
  }

  void disconnect(int server) {
    if (!disconnected.containsKey(server)) {
      List<String> others = new ArrayList<>(cluster.names());
      String name = others.remove(server - 1);
      disconnected.put(server, simulation.network().partition(List.of(name), others));
    }
  }

  void connect(int server) {
    Disturbance cut = disconnected.remove(server);
    if (cut != null) {
      cut.end();
    }
  }

  /** Cuts the link between two servers. */
  void cut(int one, int other) {
    simulation
        .network()
        .partition(List.of(cluster.names().get(one - 1)), List.of(cluster.names().get(other - 1)));
  }

  boolean isConnected(int server) {
    return !disconnected.containsKey(server) && cluster.node(server).isUp();
  }

  void crash(int server) {
    cluster.node(server).crash(CrashKind.POWER_LOSS);
  }

  void restart(int server) {
    cluster.node(server).restart();
  }

  boolean isUp(int server) {
    return cluster.node(server).isUp();
  }

  private @Nullable NodeStatus status(int server) {
    RaftNode raft = cluster.member(server).raft();
    return raft == null ? null : raft.status();
  }

  /** Returns the connected server that leads the newest term, 0 if there is none. */
  int leader() {
    int leader = 0;
    long term = -1;
    for (int server = 1; server <= cluster.size(); server++) {
      NodeStatus status = status(server);
      if (status != null && isConnected(server) && status.isLeader() && status.term() > term) {
        leader = server;
        term = status.term();
      }
    }
    return leader;
  }

  /** Waits until there is a leader. */
  int awaitLeader() {
    if (!runUntil(() -> leader() != 0, PATIENCE)) {
      throw new AssertionError("no leader within " + PATIENCE + " at " + elapsed());
    }
    return leader();
  }

  /** Returns the term of a server, which must be up. */
  long term(int server) {
    NodeStatus status = status(server);
    if (status == null) {
      throw new IllegalStateException("server " + server + " is down");
    }
    return status.term();
  }

  /** Starts the replication of a command; returns its index, or a negative number if rejected. */
  long start(int server, String command) {
    NodeStatus status = status(server);
    if (status == null || !status.isLeader()) {
      return -1;
    }
    long before = cluster.audit().lastIndex(server);
    cluster.propose(server, command.getBytes(UTF_8), result -> {});
    run(Duration.ZERO);
    return cluster.audit().lastIndex(server) > before ? cluster.audit().lastIndex(server) : -1;
  }

  /** Returns how many servers have applied an index. */
  int appliedBy(long index) {
    int count = 0;
    for (int server = 1; server <= cluster.size(); server++) {
      count += cluster.audit().applied(server) >= index ? 1 : 0;
    }
    return count;
  }

  /** Returns the command at an index, null if no server has applied it. */
  @Nullable String commandAt(long index) {
    return applied.get(index);
  }

  /**
   * Has a command applied by a number of servers. Tries again, with another leader if necessary,
   * for up to ten seconds.
   *
   * @return the command's index
   */
  long agree(String command, int servers) {
    Duration end = elapsed().plusSeconds(10);
    while (elapsed().compareTo(end) < 0) {
      int leader = leader();
      long index = leader == 0 ? -1 : start(leader, command);
      if (index > 0
          && runUntil(() -> appliedBy(index) >= servers, Duration.ofSeconds(2))
          && command.equals(commandAt(index))) {
        return index;
      }
      run(Duration.ofMillis(20));
    }
    throw new AssertionError(
        "\"" + command + "\" was not applied by " + servers + " servers at " + elapsed());
  }

  long requests() {
    return cluster.audit().requests();
  }

  long requestBytes() {
    return cluster.audit().requestBytes();
  }
}
