package io.ashlar.examples.course.homework;

import io.ashlar.examples.course.homework.RaftCluster.Phase;
import io.ashlar.examples.course.homework.raft.Host;
import io.ashlar.examples.course.homework.raft.Log;
import io.ashlar.examples.course.homework.raft.Message;
import io.ashlar.examples.course.homework.raft.Role;
import io.ashlar.examples.course.homework.raft.Snapshot;
import io.ashlar.testkit.simulation.CrashKind;
import io.ashlar.testkit.simulation.SimulatedNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/** Runs the learner's member on a simulated node, and reports all that it does to the rules. */
final class RaftHost implements Host {
  /** The contents of the disk. */
  record Saved(long term, String votedFor, Log log) {}

  final RaftJournal journal;
  final Map<String, String> stateMachine = new TreeMap<>();
  RaftMember member = new RaftMember(this);
  Saved disk = new Saved(0, null, new Log());
  boolean hasSaved;
  int lastApplied;
  int electionTimerResets;

  /** While this is set, an election timeout is postponed, as if the member's clock were slow. */
  boolean postponesElections;

  /** The last message from each peer, of which a scenario can deliver a late duplicate. */
  final Map<String, Message> lastReceived = new HashMap<>();

  /** Members can reach each other if they are on the same side. Side 0 is the main network. */
  int side;

  private final String name;
  private final RaftCluster cluster;
  private final RaftRules rules;
  private final int entriesPerSnapshot;
  private SimulatedNode node;
  private Future<?> electionTimer = CompletableFuture.completedFuture(null);
  private Future<?> heartbeatTimer = electionTimer;

  RaftHost(String name, RaftCluster cluster, RaftRules rules) {
    this.name = name;
    this.cluster = cluster;
    this.rules = rules;
    this.entriesPerSnapshot = cluster.random("snapshots of " + name).nextInt(2, 20);
    this.journal = new RaftJournal(cluster::millis);
  }

  /** Starts a new incarnation, which has only the contents of the disk. */
  void boot(SimulatedNode started) {
    node = started;
    member = new RaftMember(this);
    stateMachine.clear();
    lastApplied = 0;
    node.onMessage((sender, bytes) -> receive(sender, cluster.decode(bytes)));
    journal.add(node.incarnations() == 1 ? "started" : "restarted");
    run(() -> {
      if (node.incarnations() > 1) {
        member.restore(disk.term(), disk.votedFor(), copy(disk.log()));
        rules.checkRestored(this);
      }
      member.start();
    });
  }

  void crash() {
    node.crash(CrashKind.POWER_LOSS);
    electionTimer.cancel(false);
    heartbeatTimer.cancel(false);
    journal.add("crashed");
    recordState();
  }

  void restart() {
    node.restart();
  }

  boolean isUp() {
    return node != null && node.isUp();
  }

  boolean isLeader() {
    return isUp() && member.role() == Role.LEADER;
  }

  void propose(String command) {
    journal.add("was asked to propose '" + command + "'");
    run(() -> {
      boolean isLeader = isLeader();
      rules.checkProposal(this, isLeader, member.propose(command));
    });
  }

  void recordState() {
    journal.observe(
        new RaftJournal.State(isUp() ? member.role() : null, member.currentTerm(), side != 0));
  }

  void receive(String sender, Message message) {
    lastReceived.put(sender, message);
    journal.add("received", message, sender);
    run(() -> rules.checkDelivery(this, sender, message, () -> member.receive(sender, message)));
  }

  /** Runs one event of the member, and checks the state that it leaves. */
  private void run(Runnable event) {
    try {
      event.run();
      recordState();
      rules.checkState(this);
      rules.checkTimers(this, !electionTimer.isDone(), !heartbeatTimer.isDone());
      compactIfDue();
    } catch (RuntimeException | Todo | StackOverflowError thrown) {
      // The simulation would keep any other exception of a timer in the timer's future.
      throw new AssertionError("The code of " + name + " threw " + thrown, thrown);
    }
  }

  private void compactIfDue() {
    if (cluster.includes(Phase.SNAPSHOTS)
        && lastApplied >= member.log().snapshot().index() + entriesPerSnapshot) {
      journal.add("was asked to take a snapshot up to entry " + lastApplied);
      member.takeSnapshot(lastApplied, Map.copyOf(stateMachine));
      rules.checkCompacted(this);
    }
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public List<String> peers() {
    return cluster.all().stream().filter(host -> host != this).map(RaftHost::name).toList();
  }

  @Override
  public RandomGenerator random() {
    return node.random();
  }

  @Override
  public void send(String peer, Message message) {
    recordState();
    journal.add("sent", message, peer);
    rules.checkSent(this, peer, message);
    node.send(peer, cluster.encode(message));
  }

  @Override
  public void resetElectionTimer(int millis) {
    electionTimer.cancel(false);
    electionTimerResets++;
    electionTimer =
        schedule(
            millis,
            () -> {
              if (postponesElections) {
                resetElectionTimer(millis);
              } else {
                fire("election timeout", member::onElectionTimeout);
              }
            });
  }

  @Override
  public void resetHeartbeatTimer(int millis) {
    heartbeatTimer.cancel(false);
    heartbeatTimer =
        schedule(millis, () -> fire(RaftJournal.HEARTBEAT_TIMEOUT, member::onHeartbeatTimeout));
  }

  private void fire(String event, Runnable handler) {
    journal.add(event);
    run(handler);
  }

  /** Returns a future that is done once the timer has fired or has been canceled. */
  private Future<?> schedule(int millis, Runnable timeout) {
    var timer = new CompletableFuture<Void>();
    Runnable fire =
        () -> {
          if (timer.complete(null)) {
            timeout.run();
          }
        };
    node.executor().schedule(fire, millis, TimeUnit.MILLISECONDS);
    return timer;
  }

  @Override
  public void apply(int index, String command) {
    journal.add("applied entry " + index + ", '" + command + "'");
    rules.checkApplied(this, index, command);
    lastApplied = index;
    cluster.clients.execute(command, stateMachine);
  }

  @Override
  public void save(long currentTerm, String votedFor, Log log) {
    disk = new Saved(currentTerm, votedFor, copy(log));
    hasSaved = true;
  }

  @Override
  public void loadSnapshot(Snapshot snapshot) {
    journal.add("loaded a snapshot up to entry " + snapshot.index());
    rules.checkLoaded(this, snapshot);
    stateMachine.clear();
    stateMachine.putAll(snapshot.state());
    lastApplied = snapshot.index();
  }

  @Override
  public void note(String text) {
    journal.add("note: " + text);
  }

  private static Log copy(Log log) {
    return new Log(log.snapshot(), log.entriesFrom(log.snapshot().index() + 1));
  }

  @Override
  public String toString() {
    return name;
  }
}
