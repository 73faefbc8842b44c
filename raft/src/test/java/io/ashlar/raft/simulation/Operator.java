package io.ashlar.raft.simulation;

import io.ashlar.raft.NodeStatus;
import io.ashlar.raft.RaftNode;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Uses the members as an application and its operator do: gives calls deadlines, listens to the
 * leadership, requests snapshots, and reads the status and the description. The {@link Audit}
 * checks each response.
 */
final class Operator {
  private static final long PAUSE_MILLIS = 300;
  private static final int STEPS_PER_SNAPSHOT = 10;
  private static final int CALLS_PER_DEADLINE = 8;
  private static final int MAX_DEADLINE_MILLIS = 300;
  private static final Pattern LEADER =
      Pattern.compile("(\\w+) (?:leads|follows (\\w+)) in term (\\d+)");

  private final Simulation simulation;
  private final SimulatedCluster cluster;
  private final Audit audit;
  private final SeededRandom random;

  /** The listeners of the last incarnation of each member. */
  private final Map<Integer, Listeners> listeners = new HashMap<>();

  Operator(Simulation simulation, SimulatedCluster cluster) {
    this.simulation = simulation;
    this.cluster = cluster;
    this.audit = cluster.audit();
    this.random = simulation.random("operator");
  }

  /** Starts in half of the runs: in the others, no requested snapshot shortens the logs. */
  void start() {
    if (random.nextBoolean()) {
      cluster.setDeadlines(this::deadline);
      simulation
          .executor()
          .scheduleAtFixedRate(this::step, PAUSE_MILLIS, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private @Nullable Duration deadline() {
    return random.nextInt(CALLS_PER_DEADLINE) == 0
        ? Duration.ofMillis(1 + random.nextInt(MAX_DEADLINE_MILLIS))
        : null;
  }

  private void step() {
    int number = 1 + random.nextInt(cluster.size());
    boolean wantsSnapshot = random.nextInt(STEPS_PER_SNAPSHOT) == 0;
    cluster.inMember(
        number,
        raft -> {
          listen(number, raft);
          inspect(number, raft);
          if (wantsSnapshot) {
            requestSnapshot(number, raft);
          }
        });
  }

  /** Adds listeners to a member that has none, which may lead already. */
  private void listen(int number, RaftNode raft) {
    Listeners present = listeners.get(number);
    if (present == null || present.raft != raft) {
      Listeners added = new Listeners(number, raft);
      listeners.put(number, added);
      raft.leadership().onGained(added::gained).onLost(added::lost);
    }
  }

  private void inspect(int number, RaftNode raft) {
    NodeStatus status = raft.status();
    audit.reported(number, status);
    status.leader().ifPresent(name -> named(number, name, status.term()));
    Matcher line = LEADER.matcher(raft.describe());
    if (line.lookingAt()) {
      simulation.reached("a description named the leader");
      String name = line.group(line.group(2) == null ? 1 : 2);
      named(number, name, Long.parseLong(line.group(3)));
    }
  }

  /** A twin on the last machine may have led under the name of another one. */
  private void named(int number, String leader, long term) {
    int spare = cluster.size();
    boolean isTwin = audit.isLeader(spare, term) && cluster.member(spare).wasTwinOf(leader);
    audit.named(number, isTwin ? spare : cluster.numberOf(leader), term);
  }

  /** The request fails if the disk does, or if there is nothing to save. */
  private void requestSnapshot(int number, RaftNode raft) {
    raft.snapshotAsync()
        .thenAccept(index -> {
          if (cluster.runs(number, raft)) {
            simulation.reached("a requested snapshot was made");
            audit.snapshotted(number, index);
          }
        });
  }

  /** Returns whether the listeners of all running members know whether their member leads. */
  boolean listenersAreCurrent() {
    return listeners.values().stream().allMatch(Listeners::areCurrent);
  }

  /** The listeners of one incarnation. */
  private final class Listeners {
    final int number;
    final RaftNode raft;

    /** The token of the present leadership, or 0. */
    private long token;

    Listeners(int number, RaftNode raft) {
      this.number = number;
      this.raft = raft;
    }

    void gained(long newToken) {
      if (cluster.runs(number, raft)) {
        simulation.reached("a listener gained the leadership");
        audit.gained(number, token, newToken);
        token = newToken;
      }
    }

    void lost(long oldToken) {
      if (cluster.runs(number, raft)) {
        simulation.reached("a listener lost the leadership");
        audit.lost(number, token, oldToken);
        token = 0;
      }
    }

    boolean areCurrent() {
      return !cluster.runs(number, raft) || raft.leadership().token().orElse(0) == token;
    }
  }
}
