package io.ashlar.examples.course.homework;

import io.ashlar.examples.course.homework.QuorumClient.Call;
import io.ashlar.examples.course.homework.quorum.Message;
import io.ashlar.examples.course.homework.quorum.Settings;
import io.ashlar.examples.course.homework.quorum.Settings.Conflicts;
import io.ashlar.loadbalancer.hash.Murmur3;
import io.ashlar.testkit.simulation.EventLimitException;
import io.ashlar.testkit.simulation.Latency;
import io.ashlar.testkit.simulation.LinkConditions;
import io.ashlar.testkit.simulation.Simulation;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** Six of the learner's nodes on a simulated network, with the means to disturb them. */
final class QuorumCluster {
  static final LinkConditions HEALTHY_NETWORK = withDelay(1, 5);

  private static final List<String> NODES = List.of("a", "b", "c", "d", "e", "f");
  private static final int SEEDS_PER_SCENARIO = 3;
  private static final int MAX_EVENTS = 300_000;

  /** The phases of the lab. A cluster demands only what its phase and the earlier ones teach. */
  enum Phase {
    REPLICAS,
    QUORUMS,
    VECTOR_CLOCKS,
    READ_REPAIR
  }

  final Settings settings;
  final QuorumJournal journal = new QuorumJournal(this::millis);
  final QuorumRules rules;
  final List<QuorumHost> hosts = new ArrayList<>();
  private final Phase phase;
  private final Simulation simulation;
  private final SimpleRing ring = new SimpleRing(NODES, Settings.POINTS_PER_NODE);
  private final List<Message> messages = new ArrayList<>();

  /** The story of the first failure, which ends the run. */
  private AssertionError failure;

  private QuorumCluster(Phase phase, Settings settings, long seed) {
    this.phase = phase;
    this.settings = settings;
    rules = new QuorumRules(this, settings);
    simulation =
        Simulation.builder(seed).maxEvents(MAX_EVENTS).blockedAfter(Duration.ofSeconds(30)).build();
    network(HEALTHY_NETWORK);
    for (String name : NODES) {
      QuorumHost host = new QuorumHost(name, this);
      hosts.add(host);
      simulation.addNode(name, host::boot);
    }
  }

  static Settings settings(int n, int r, int w, Conflicts conflicts) {
    return new Settings(NODES, n, r, w, conflicts);
  }

  static LinkConditions withDelay(int minMillis, int maxMillis) {
    return LinkConditions.ofDefaults()
        .withLatency(Latency.uniform(Duration.ofMillis(minMillis), Duration.ofMillis(maxMillis)));
  }

  /** Runs a scenario with several seeds, each on a new cluster. */
  static void check(Phase phase, Settings settings, Consumer<QuorumCluster> scenario) {
    for (int seed = 1; seed <= SEEDS_PER_SCENARIO; seed++) {
      run(phase, settings, seed, scenario);
    }
  }

  /** Runs a scenario once. A failure gets the settings, the last events and the replicas' disks. */
  static void run(Phase phase, Settings settings, long seed, Consumer<QuorumCluster> scenario) {
    QuorumCluster cluster = new QuorumCluster(phase, settings, seed);
    cluster.guard(() -> {
      cluster.runFor(0);
      scenario.accept(cluster);
    });
    cluster.throwIfFailed();
  }

  static void require(boolean holds, String problem) {
    if (!holds) {
      throw new AssertionError(problem);
    }
  }

  /** Runs an event, and records its failure immediately, before later events change the state. */
  void guard(Runnable event) {
    if (failure != null) {
      return;
    }
    try {
      event.run();
    } catch (AssertionError broken) {
      fail(broken.getMessage(), broken);
    } catch (EventLimitException flood) {
      fail("The nodes flood the network. Do not answer a reply with another request.", flood);
    } catch (RuntimeException | Todo | StackOverflowError thrown) {
      fail(
          "Your code threw "
              + thrown
              + "\nA reply can arrive after its call has ended, and a"
              + " replica may have no version of a key.",
          thrown);
    }
  }

  private void fail(String problem, Throwable cause) {
    if (failure != null) {
      return;
    }
    StringBuilder story = new StringBuilder(problem);
    String key = journal.latestKey();
    if (key != null) {
      story.append(
          ("\nThis happened with N=%s, R=%s, W=%s, %s and seed %s.\n"
                  + "The last events of %s, with each message at its arrival, were:\n")
              .formatted(
                  settings.n(),
                  settings.r(),
                  settings.w(),
                  settings.conflicts(),
                  simulation.seed(),
                  key));
      story.append(journal.tell()).append("Its replicas now store:\n");
      for (QuorumHost replica : replicas(key)) {
        story.append(
            "  %s: %s%s\n"
                .formatted(
                    replica,
                    QuorumJournal.describe(replica.load(key)),
                    replica.isDown ? ", down" : ""));
      }
    }
    failure = new AssertionError(story.toString(), cause);
  }

  private void throwIfFailed() {
    if (failure != null) {
      throw failure;
    }
  }

  boolean includes(Phase other) {
    return phase.compareTo(other) >= 0;
  }

  /** Returns the replicas that a key should have, according to the learner's ring. */
  List<QuorumHost> replicas(String key) {
    List<QuorumHost> replicas = new ArrayList<>();
    while (replicas.size() < settings.n()) {
      int index = ring.ownerIndex(Murmur3.hash64(key), node -> !replicas.contains(hosts.get(node)));
      replicas.add(hosts.get(index));
    }
    return replicas;
  }

  /** Returns the nodes that are not replicas of a key. */
  List<QuorumHost> outsiders(String key) {
    return hosts.stream().filter(host -> !replicas(key).contains(host)).toList();
  }

  QuorumClient client(String name) {
    return new QuorumClient(name, this);
  }

  RandomGenerator random(String label) {
    return simulation.random(label);
  }

  // Time

  long millis() {
    return simulation.elapsed().toMillis();
  }

  void runFor(int millis) {
    simulation.runFor(Duration.ofMillis(millis));
    throwIfFailed();
  }

  /** Runs until a call has ended, and returns whether it has succeeded. */
  boolean await(Call call) {
    BooleanSupplier hasEnded = () -> call.isDone || failure != null;
    simulation.runUntil(hasEnded, Duration.ofMillis(2 * Settings.TIMEOUT_MILLIS));
    throwIfFailed();
    journal.focusOn(call.key);
    require(
        call.isDone,
        call
            + " never ended.\nComplete its future when the quorum has replied, even if the key is"
            + " absent or the write is old. Use host.schedule to fail it after the timeout.");
    runFor(1); // The next write gets a greater timestamp.
    return call.hasSucceeded;
  }

  /** Awaits a call whose quorum is reachable. */
  void requireSuccess(Call call) {
    require(
        await(call) && call.endMillis - call.startMillis < Settings.TIMEOUT_MILLIS,
        call
            + " did not succeed before its timeout, although enough replicas were reachable.\nAsk"
            + " all replicas, and complete the future as soon as W (for a put) or R (for a get)"
            + " have replied. A replica replies to every request, even if it changes nothing.");
  }

  // The network

  void network(LinkConditions conditions) {
    simulation.network().conditions(conditions);
  }

  /** Sets the delay of the messages that one node sends to another one from now on. */
  void delay(QuorumHost from, QuorumHost to, int millis) {
    journal.add(null, "messages from " + from + " to " + to + " now take " + millis + " ms");
    simulation.network().conditions(from.name(), to.name(), withDelay(millis, millis));
  }

  /** Takes these nodes down, and brings all others back. */
  void takeDownOnly(List<QuorumHost> down) {
    if (!hosts.stream().allMatch(host -> host.isDown == down.contains(host))) {
      journal.add(null, down.isEmpty() ? "all nodes are up" : "down: " + down);
      hosts.forEach(host -> host.isDown = down.contains(host));
    }
  }

  /** Returns the number of messages of a kind that have been sent. */
  long countSent(Class<? extends Message> kind) {
    return messages.stream().filter(kind::isInstance).count();
  }

  /** Messages are immutable, so the network needs to carry only their numbers. */
  byte[] encode(Message message) {
    messages.add(message);
    return ByteBuffer.allocate(Integer.BYTES).putInt(messages.size() - 1).array();
  }

  Message decode(byte[] bytes) {
    return messages.get(ByteBuffer.wrap(bytes).getInt());
  }
}
