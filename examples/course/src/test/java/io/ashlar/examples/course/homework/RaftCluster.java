package io.ashlar.examples.course.homework;

import io.ashlar.examples.course.homework.raft.Message;
import io.ashlar.examples.course.homework.raft.Role;
import io.ashlar.testkit.simulation.EventLimitException;
import io.ashlar.testkit.simulation.Latency;
import io.ashlar.testkit.simulation.LinkConditions;
import io.ashlar.testkit.simulation.Simulation;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * A cluster of the learner's members in virtual time, and the steps from which the lab's scenarios
 * are written. {@link RaftRules} watches every event, so a scenario only has to demand progress.
 */
final class RaftCluster {
  static final LinkConditions HEALTHY_NETWORK =
      LinkConditions.ofDefaults()
          .withLatency(Latency.uniform(Duration.ofMillis(1), Duration.ofMillis(5)));

  private static final int SEEDS_PER_SCENARIO = 5;
  private static final int MAX_EVENTS = 300_000;
  private static final Duration ELECTION_LIMIT = Duration.ofSeconds(5);
  private static final Duration COMMIT_LIMIT = Duration.ofSeconds(10);

  /** The phases of the lab. A cluster demands only what its phase and the earlier ones teach. */
  enum Phase {
    ELECTIONS,
    REPLICATION,
    PERSISTENCE,
    SNAPSHOTS
  }

  final RaftClients clients = new RaftClients();
  private final Phase phase;
  private final Simulation simulation;
  private final RaftRules rules = new RaftRules(this);
  private final List<RaftHost> hosts = new ArrayList<>();
  private final List<Message> messages = new ArrayList<>();
  private int lastSide;
  private String postponedFailure;

  RaftCluster(Phase phase, int size, long seed) {
    this.phase = phase;
    simulation =
        Simulation.builder(seed).maxEvents(MAX_EVENTS).blockedAfter(Duration.ofSeconds(30)).build();
    network(HEALTHY_NETWORK);
    for (int i = 0; i < size; i++) {
      RaftHost host = new RaftHost(Character.toString('a' + i), this, rules);
      hosts.add(host);
      simulation.addNode(host.name(), host::boot);
    }
  }

  /** Runs a scenario with several seeds, each on a new cluster. */
  static void check(String name, Phase phase, int size, Consumer<RaftCluster> scenario) {
    for (int seed = 1; seed <= SEEDS_PER_SCENARIO; seed++) {
      new RaftCluster(phase, size, seed).run(name, scenario);
    }
  }

  /** Runs a scenario. A failure gets the seed, the last events of each member and a drawing. */
  void run(String name, Consumer<RaftCluster> scenario) {
    try {
      runFor(0);
      scenario.accept(this);
    } catch (EventLimitException flood) {
      throw failure(
          name,
          story(
              "The members flood the network. Do not respond to every reply with another request,"
                  + " and send heartbeats only on their timer."),
          flood);
    } catch (AssertionError error) {
      // Two leaders show the harm of a wrong vote. Any other failure would only distract from it.
      boolean hasTwoLeaders = String.valueOf(error.getMessage()).contains(RaftRules.TWO_LEADERS);
      throw failure(
          name,
          postponedFailure == null || hasTwoLeaders ? story(error.getMessage()) : postponedFailure,
          error);
    }
    if (postponedFailure != null) {
      throw failure(name, postponedFailure, null);
    }
  }

  /** Fails the run at its end, so that the mistake has a chance to show its consequences. */
  void failLater(RaftViolation violation) {
    if (postponedFailure == null) {
      postponedFailure = story(violation.getMessage());
    }
  }

  private String story(String problem) {
    StringBuilder story = new StringBuilder(problem);
    story.append(
        "\nThis happened after %s ms with seed %s. The last events were:\n"
            .formatted(millis(), simulation.seed()));
    for (RaftHost host : hosts) {
      RaftMember member = host.member;
      story.append(
          "%s: %s in term %s, commit index %s, %s\n"
              .formatted(
                  host,
                  host.isUp() ? member.role() : "down",
                  member.currentTerm(),
                  member.commitIndex(),
                  member.log()));
      story.append(host.journal.lastEvents());
    }
    return story.toString();
  }

  private AssertionError failure(String name, String story, Throwable cause) {
    return new AssertionError(story + draw(name + "-" + simulation.seed()), cause);
  }

  /** Draws the run so far, and returns a line with the location of the file. */
  String draw(String name) {
    return "picture: examples/course/" + RaftDrawing.write(name, hosts, millis());
  }

  boolean includes(Phase other) {
    return phase.compareTo(other) >= 0;
  }

  long millis() {
    return simulation.elapsed().toMillis();
  }

  RandomGenerator random(String purpose) {
    return simulation.random(purpose);
  }

  /** Returns a message's number as its bytes. Messages are immutable, so members can share them. */
  byte[] encode(Message message) {
    messages.add(message);
    return ByteBuffer.allocate(Integer.BYTES).putInt(messages.size() - 1).array();
  }

  Message decode(byte[] bytes) {
    return messages.get(ByteBuffer.wrap(bytes).getInt());
  }

  List<RaftHost> all() {
    return hosts;
  }

  /** Returns the members that are up and on the main network. */
  List<RaftHost> connected() {
    return hosts.stream().filter(host -> host.isUp() && host.side == 0).toList();
  }

  /** Waits for a leader, and returns the other connected members. */
  List<RaftHost> followers() {
    RaftHost leader = awaitLeader();
    return connected().stream().filter(host -> host != leader).toList();
  }

  void runFor(int millis) {
    simulation.runFor(Duration.ofMillis(millis));
  }

  void network(LinkConditions conditions) {
    simulation.network().conditions(conditions);
  }

  /** Partitions the network, so that these members reach only each other. */
  void cutOff(RaftHost... group) {
    List<RaftHost> members = Stream.of(group).distinct().toList();
    move(members, ++lastSide, "was cut off in the partition " + members);
  }

  /** Returns members to the main network. */
  void reconnect(RaftHost... group) {
    move(List.of(group), 0, "was reconnected");
  }

  void reconnectAll() {
    reconnect(hosts.stream().filter(host -> host.side != 0).toArray(RaftHost[]::new));
  }

  private void move(List<RaftHost> group, int side, String event) {
    for (RaftHost host : group) {
      host.side = side;
      host.journal.add(event);
      host.recordState();
    }
    simulation.network().heal();
    for (RaftHost from : hosts) {
      List<String> unreachable =
          hosts.stream().filter(to -> to.side != from.side).map(RaftHost::name).toList();
      simulation.network().partitionOneWay(List.of(from.name()), unreachable);
    }
  }

  /** Restarts those of these members that are down. */
  void restart(List<RaftHost> group) {
    group.forEach(RaftHost::restart);
    runFor(0);
  }

  /** Waits until all connected members follow one of them in the same term, and returns it. */
  RaftHost awaitLeader() {
    if (!simulation.runUntil(() -> leader().isPresent(), ELECTION_LIMIT)) {
      throw new RaftViolation(
          "Leader election (section 5.2)",
          "%s did not agree on a leader within %s seconds"
              .formatted(connected(), ELECTION_LIMIT.toSeconds()),
          "Choose a new random timeout for each election, or votes keep splitting. A majority"
              + " includes the candidate's own vote. The winner's heartbeats make other candidates"
              + " followers.");
    }
    return leader().orElseThrow();
  }

  /** Cuts off the leader, and lets one member with a complete log win the election that follows. */
  void elect(RaftHost winner) {
    hosts.forEach(host -> host.postponesElections = host != winner);
    connected().stream().filter(host -> host != winner && host.isLeader()).forEach(this::cutOff);
    awaitLeader();
    hosts.forEach(host -> host.postponesElections = false);
  }

  private Optional<RaftHost> leader() {
    List<RaftHost> connected = connected();
    return connected.stream()
        .filter(RaftHost::isLeader)
        .filter(
            leader -> connected.stream().allMatch(host -> host == leader || follows(host, leader)))
        .findFirst();
  }

  private static boolean follows(RaftHost host, RaftHost leader) {
    return host.member.role() == Role.FOLLOWER
        && host.member.currentTerm() == leader.member.currentTerm();
  }

  /** Proposes commands to one member without waiting, and returns them. */
  List<String> propose(RaftHost host, int count) {
    List<String> commands = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      commands.add(clients.put(host, "key" + i));
    }
    return commands;
  }

  /** Proposes commands to the leader, and waits until all connected members have applied them. */
  void commit(int count) {
    // A member that has just returned may start one more election, which can discard a proposal.
    runFor(1000);
    awaitApplied(propose(awaitLeader(), count));
  }

  /** Waits until all connected members have applied these commands. */
  void awaitApplied(List<String> commands) {
    List<RaftHost> connected = connected();
    List<String> applied = rules.applied();
    if (!simulation.runUntil(
        () ->
            connected.stream().allMatch(host -> host.lastApplied == applied.size())
                && applied.containsAll(commands),
        COMMIT_LIMIT)) {
      throw new RaftViolation(
          "Log replication (section 5.3)",
          "%s did not all apply '%s' within %s seconds"
              .formatted(connected, commands.getLast(), COMMIT_LIMIT.toSeconds()),
          "The leader sends each follower the entries from its nextIndex on, and lowers nextIndex"
              + " after a rejection. Leader and followers apply what is committed."
              + (includes(Phase.SNAPSHOTS)
                  ? " A follower that is behind the snapshot needs InstallSnapshot."
                  : ""));
    }
  }

  /** Checks that the members, which have applied the same entries, have the same state. */
  void checkSameState() {
    if (hosts.stream().map(host -> host.stateMachine).distinct().count() > 1) {
      throw new RaftViolation(
          "State Machine Safety (Figure 3)",
          "the state machines differ after the same entries",
          "A snapshot must contain the state after exactly its entries.");
    }
  }
}
