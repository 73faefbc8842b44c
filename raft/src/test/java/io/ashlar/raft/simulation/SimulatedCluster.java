package io.ashlar.raft.simulation;

import io.ashlar.raft.NoLeaderException;
import io.ashlar.raft.ProposalResult;
import io.ashlar.raft.RaftNode;
import io.ashlar.raft.StateMachine;
import io.ashlar.raft.core.CoreOptions;
import io.ashlar.raft.core.StoredState;
import io.ashlar.raft.protocol.Member;
import io.ashlar.resilience.Deadline;
import io.ashlar.testkit.simulation.LinkConditions;
import io.ashlar.testkit.simulation.SimulatedNode;
import io.ashlar.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The members of one cluster in a simulation, and the audit of what they do. */
final class SimulatedCluster {
  private static final Duration GRACE_PERIOD = Duration.ofMillis(50);
  private static final int GRACE_PERIODS = 3;

  private final Simulation simulation;
  private final List<String> names;
  private final List<MemberProcess> members = new ArrayList<>();
  private final Audit audit;
  private final TargetedCrashInjector ambush;
  private final CoreOptions options;
  private LinkConditions conditions = LinkConditions.ofDefaults();
  private Supplier<@Nullable Duration> deadlines = () -> null;
  private long acknowledged;
  private long lastAcknowledged;

  /** Adds the members to a simulation. */
  SimulatedCluster(Simulation simulation, ClusterPlan plan) {
    this.simulation = simulation;
    this.names = plan.names();
    this.ambush = new TargetedCrashInjector(simulation);
    this.options = plan.tuning().core().apply(CoreOptions.of(1));
    long start = plan.start();
    this.audit =
        new Audit(
            simulation,
            names.size(),
            new StoredState(start, 0, start, start, List.of()),
            options.maxUncommittedBytes(),
            (moment, number) -> ambush.on(node(number), moment));
    for (String name : names) {
      if (members.size() >= plan.size()) {
        audit.forgetDisk(members.size() + 1);
      }
      MemberProcess member = new MemberProcess(members.size() + 1, plan, audit, () -> conditions);
      members.add(member);
      simulation.addNode(name, member);
    }
  }

  /** Releases the members' directories, after the simulation. */
  void release() {
    members.forEach(MemberProcess::release);
  }

  /** Sets the shares of the algorithm's messages that are lost, duplicated and reordered. */
  void setConditions(LinkConditions next) {
    conditions = next;
  }

  void setReadFaults(MemberProcess.ReadFaults faults) {
    members.forEach(member -> member.setReadFaults(faults));
  }

  /** Limits the bandwidth of all links to a member, or lifts the limit with 0. */
  void limitLinksTo(int number, long bytesPerSecond) {
    LinkConditions slow = LinkConditions.ofDefaults().withBytesPerSecond(bytesPerSecond);
    String to = names.get(number - 1);
    names.stream()
        .filter(from -> !from.equals(to))
        .forEach(from -> simulation.network().conditions(from, to, slow));
  }

  /** Sets the source of the time that each call may take; null stands for no deadline. */
  void setDeadlines(Supplier<@Nullable Duration> next) {
    deadlines = next;
  }

  /** Returns whether a member is up and takes itself for the leader. */
  boolean claimsLeadership(String name) {
    RaftNode raft = member(numberOf(name)).raft();
    return raft != null && raft.status().isLeader();
  }

  /** Returns whether a node is the present incarnation of a member that is up. */
  boolean runs(int number, RaftNode raft) {
    return member(number).raft() == raft && node(number).isUp();
  }

  int numberOf(String name) {
    return names.indexOf(name) + 1;
  }

  /** Returns the names of the voters in the newest committed membership. */
  List<String> voters() {
    return audit.membership().members().stream()
        .filter(Member::isNewVoter)
        .map(Member::name)
        .toList();
  }

  /** Returns how many entries may be in flight to one follower. */
  int window() {
    return options.maxInflightEntries();
  }

  int size() {
    return members.size();
  }

  /** Returns the names of the members' nodes, in order. */
  List<String> names() {
    return names;
  }

  SimulatedNode node(int number) {
    return simulation.node(names.get(number - 1));
  }

  MemberProcess member(int number) {
    return members.get(number - 1);
  }

  Audit audit() {
    return audit;
  }

  TargetedCrashInjector ambush() {
    return ambush;
  }

  /** Returns the node that was elected last, null if there was no election. */
  @Nullable String leaderName() {
    int leader = audit.newestLeader();
    return leader == 0 ? null : names.get(leader - 1);
  }

  /**
   * Proposes a command at a member.
   *
   * @param onResult receives the result, if the command is committed and its caller learns that
   */
  void propose(int number, byte[] command, Consumer<byte[]> onResult) {
    call(
        number,
        raft ->
            raft.proposeAsync(command)
                .thenAccept(outcome -> {
                  if (outcome instanceof ProposalResult.Committed committed) {
                    audit.acknowledged(command, committed.index(), committed.result());
                    acknowledged++;
                    lastAcknowledged = Math.max(lastAcknowledged, committed.index());
                    onResult.accept(committed.result());
                  }
                }));
  }

  /**
   * Begins a linearizable read at a member.
   *
   * @param query receives the state machine, unless the member reaches no leader or crashes
   */
  void read(int number, Consumer<StateMachine> query) {
    long committed = audit.committed();
    call(
        number,
        raft -> {
          StateMachine machine = Objects.requireNonNull(member(number).machine());
          return raft.readAsync(() -> {
            audit.read(number, committed, audit.applied(number));
            query.accept(machine);
            return true;
          });
        });
  }

  /** Makes a call at a member. A future must not hide a failure. */
  private void call(int number, Function<RaftNode, CompletableFuture<?>> call) {
    inMember(
        number,
        raft -> {
          Duration timeout = deadlines.get();
          CompletableFuture<?> result =
              timeout == null ? call.apply(raft) : within(timeout, number, () -> call.apply(raft));
          result.whenComplete((value, failure) -> rethrow(failure));
        });
  }

  /** Makes a call with a deadline, and checks that it ends soon after that. */
  private CompletableFuture<?> within(
      Duration timeout, int number, Supplier<CompletableFuture<?>> call) {
    SimulatedNode node = node(number);
    CompletableFuture<?> result = Deadline.after(timeout, node.clock().ticker()).call(call::get);
    awaitEnd(node, result, timeout, GRACE_PERIODS);
    return result;
  }

  /** Counts periods instead of reading the clock, because the process may be paused meanwhile. */
  private void awaitEnd(SimulatedNode node, Future<?> result, Duration delay, int periodsLeft) {
    Runnable check =
        () -> {
          if (result.isDone()) {
            return;
          } else if (periodsLeft == 0) {
            throw new AssertionError("a call at " + node.name() + " has outlived its deadline");
          }
          simulation.reached("a call reached its deadline");
          awaitEnd(node, result, GRACE_PERIOD, periodsLeft - 1);
        };
    node.executor().schedule(check, delay.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** Runs an action in the process of a member, if that is up. */
  void inMember(int number, Consumer<RaftNode> action) {
    Runnable task =
        () -> {
          RaftNode raft = member(number).raft();
          if (raft != null) {
            action.accept(raft);
          }
        };
    node(number).executor().execute(task);
  }

  private void rethrow(@Nullable Throwable failure) {
    if (failure != null && !(failure instanceof NoLeaderException)) {
      simulation
          .executor()
          .execute(() -> {
            throw new AssertionError("a call has failed", failure);
          });
    }
  }

  /** Stops the disk of a member until its next restart. */
  void hangDisk(String name) {
    member(numberOf(name)).hangDisk();
  }

  /** Counts an operation of a client that does not use {@link #propose}. */
  void countAcknowledged() {
    acknowledged++;
  }

  /** Returns how many commands were acknowledged to their clients. */
  long acknowledged() {
    return acknowledged;
  }

  /** Returns the highest index of an acknowledged command. */
  long lastAcknowledged() {
    return lastAcknowledged;
  }
}
