package io.ashlar.kv.coordinator;

import static io.ashlar.kv.topology.ReplicaSet.MAJORITY;
import static io.ashlar.kv.version.Cell.NO_TYPE;
import static io.ashlar.kv.version.Merge.NO_FLOOR;

import io.ashlar.kv.link.Neighbor;
import io.ashlar.kv.protocol.Message;
import io.ashlar.kv.protocol.Message.Priority;
import io.ashlar.kv.protocol.MessageType;
import io.ashlar.kv.protocol.Rejection;
import io.ashlar.kv.protocol.Swap;
import io.ashlar.kv.version.Cell;
import io.ashlar.kv.version.Merge;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides a batch of calls on one key of a conditional bucket (D. Rystsov, <i>CASPaxos: Replicated
 * State Machines without logs</i>, 2018).
 *
 * <ol>
 *   <li><b>Prepare.</b> A majority promises to accept nothing below a new ballot, and returns its
 *       cells. The one with the greatest tag includes every write that has ever been decided.
 *   <li><b>Accept.</b> The calls are applied to that value in turn, and the result goes to the
 *       replicas with the ballot as its tag. It is decided once a majority has accepted it. That
 *       round is needed even if no condition holds, because the value may have been undecided.
 * </ol>
 *
 * <p><b>At most once.</b> If a rival preempts the accept round, the proposal prepares again. A cell
 * from one of its own attempts is then completed as it is, and an older cell shows that no attempt
 * has taken effect. A newer cell of the rival may or may not build on an attempt, so the outcome is
 * unknown.
 *
 * <p><b>No write after its deadline.</b> A caller that has given up may write the key again through
 * another proposer, and a fresh ballot would put its old write on top. So a write is applied only
 * if its deadline has not passed <i>after</i> the prepare round. A write that begins after the
 * deadline then needs a greater ballot than this one, however long the accept round is delayed.
 *
 * <p>A read-only batch skips the prepare round unless it finds an outstanding promise. It writes
 * the newest cell back under its existing tag. Preparing would leave a promise that forces later
 * reads through a proposal too, so the key would be rewritten indefinitely.
 */
final class Proposal extends QuorumOperation<@Nullable Void> {
  /** The effect of a call on its key. */
  enum Outcome {
    APPLIED,
    /** The call is a read, or its condition does not hold. */
    NOT_APPLIED,
    /** The call is a write whose deadline has passed, or a blind one that has missed a new type. */
    OVERDUE
  }

  /** The cell that a call has found, and the call's outcome. */
  record Verdict(Cell found, Outcome outcome) {
    boolean isApplied() {
      return outcome == Outcome.APPLIED;
    }
  }

  /** A cell that was sent for acceptance, with a verdict for each call. */
  private record Attempt(Cell cell, List<Verdict> verdicts) {}

  final List<ForwardedCall> batch = new ArrayList<>();

  /** The calls that have arrived later. They join the batch until it is first evaluated. */
  final List<ForwardedCall> waiting = new ArrayList<>();

  /** The verdicts of the batch, once the proposal has succeeded. */
  List<Verdict> verdicts = List.of();

  private final List<Attempt> attempts = new ArrayList<>();
  private Cell ballot = Cell.tombstone();
  private boolean isAccepting;
  private @Nullable Cell merged;
  private long purgeFloor;
  private long highestSeenCounter;
  private boolean isPreempted;
  private long restartNanos;

  Proposal(Coordinator coordinator, Binding binding, byte[] key, List<ForwardedCall> calls) {
    super(coordinator, binding);
    this.key = key;
    batch.addAll(calls);
    startNanos = coordinator.now;
    deadlineNanos = startNanos + coordinator.proposalNanos();
  }

  /** Returns the size of the largest new value of the batch. */
  int growthBytes() {
    return batch.stream().mapToInt(call -> call.swap().growthBytes()).max().orElse(0);
  }

  /**
   * Moves waiting calls into the batch. Replicas check their capacity for a value during the
   * prepare round only if the batch contains a new value. Otherwise, waiting calls that add a value
   * stay queued. Calls with the most retries go first, so that they do not starve.
   */
  private void admitWaiting() {
    boolean wasCapacityChecked = growthBytes() > 0;
    Predicate<ForwardedCall> mayJoin = call -> wasCapacityChecked || call.swap().growthBytes() == 0;
    waiting.stream().filter(mayJoin).forEach(batch::add);
    waiting.removeIf(mayJoin);
    batch.sort(Comparator.comparingInt(call -> -call.swap().retries()));
  }

  /** Returns whether a replica may hold the effect of a call of the batch. */
  boolean mayHaveApplied(int index) {
    return mayHaveWritten()
        && attempts.stream().anyMatch(each -> each.verdicts.get(index).isApplied());
  }

  @Override
  public OperationKind kind() {
    return OperationKind.WRITE;
  }

  @Override
  int size() {
    return 0;
  }

  @Override
  byte[] keyIn(Binding.Bound definition) {
    return key;
  }

  @Override
  public boolean hasEffect() {
    return isAccepting;
  }

  /** Promises move with their cells, so a ballot that was prepared stays valid in a new epoch. */
  @Override
  void resume() {
    if (isAccepting) {
      startUpdate(MAJORITY);
    } else if (batch.stream().allMatch(call -> call.swap().next() == null)) {
      beginBallot();
      startQuery(MAJORITY);
    } else {
      prepare();
    }
  }

  private void prepare() {
    beginBallot();
    startUpdate(MAJORITY);
  }

  private void beginBallot() {
    long counter =
        coordinator.counters.next(
            key, Math.max(highestSeenCounter, bound.topology().counterBase()));
    ballot = Cell.tombstone().stamp(counter, coordinator.writer(), NO_TYPE);
    isAccepting = false;
    isPreempted = false;
    merged = null;
    purgeFloor = NO_FLOOR;
  }

  @Override
  void send(Neighbor replica) {
    int growth = growthBytes();
    if (isAccepting) {
      Cell cell = attempts.get(attempts.size() - 1).cell;
      // A deletion must succeed on a full store, so it may use the last reserve.
      Priority priority = growth > 0 ? Priority.ADMITTED : Priority.URGENT;
      Message.store(to(replica, cell.length), number, key, priority, cell);
    } else if (isQuerying()) {
      Message.fetch(to(replica, /* size= */ 0), number, key, Message.Detail.CELL);
    } else {
      Message.write(to(replica, /* size= */ 0), MessageType.PREPARE, number, key, growth, ballot);
    }
  }

  /**
   * Merges a replica's cell into the newest known cell. The cell of a replica to which the
   * partition is still moving is ignored: its promise counts, but its data is incomplete.
   */
  @Override
  void accept(int position, Message response) {
    if (!isAccepting && position < replicas.current().size()) {
      Cell cell = response.hasBody() ? response.cell() : null;
      Cell next = Merge.of(merged, purgeFloor, cell, response.purgeFloor());
      if (Merge.changes(merged, next)) {
        if (next == null) {
          merged = null;
        } else if (tryReserve(next.length)) {
          merged = next.copy();
        }
      }
      purgeFloor = Math.max(purgeFloor, response.purgeFloor());
    }
  }

  @Override
  void onQuorum() {
    Cell newest = merged == null ? Cell.tombstone() : merged;
    if (isAccepting) {
      succeed(null);
    } else if (isUpdating()) {
      beginAccepting(newest); // A majority has promised, so no lower ballot can be decided now.
    } else if (newest.hasPromise()) {
      prepare(); // Only a greater ballot can settle a value that another proposal may discard.
    } else if (newest.counter() <= purgeFloor) {
      verdicts = evaluate(newest).verdicts;
      succeed(null); // The key is absent, or all replicas have its cell.
    } else {
      // The reads may return this value only once a majority has it.
      attempt(evaluate(newest), newest);
    }
  }

  private void beginAccepting(Cell newest) {
    // If the newest cell is from an earlier attempt, evaluating the calls again would apply them
    // twice.
    Attempt own =
        attempts.stream().filter(each -> each.cell.compareTags(newest) == 0).findAny().orElse(null);
    if (attempts.isEmpty()) {
      admitWaiting();
    } else if (own == null && mayBeOvertaken(attempts.get(0).cell, newest)) {
      rejection = Rejection.PREEMPTED; // The rival's value may or may not include these calls.
      giveUp();
      return;
    }
    attempt(own == null ? evaluate(newest) : own, ballot);
  }

  private void attempt(Attempt attempt, Cell tag) {
    verdicts = attempt.verdicts;
    attempts.add(new Attempt(attempt.cell.acceptedAt(tag), verdicts));
    isAccepting = true;
    isPreempted = false;
    resume();
  }

  /**
   * Returns whether a rival may have written the key after this proposal's first attempt. If the
   * purge floor has reached that attempt, a rival's tombstone may already have been purged.
   */
  private boolean mayBeOvertaken(Cell first, Cell newest) {
    return newest.compareTags(first) > 0 || purgeFloor >= first.counter();
  }

  private Attempt evaluate(Cell newest) {
    Cell cell = newest;
    Cell found = coordinator.isLive(newest) ? newest : Cell.tombstone();
    byte[] fingerprint = Swap.fingerprint(found);
    List<Verdict> results = new ArrayList<>();
    long nanos = coordinator.readTicker();
    for (ForwardedCall call : batch) {
      if (call.swap().isOverdue(nanos) || call.isBlindWriteBefore(bound)) {
        results.add(new Verdict(found, Outcome.OVERDUE));
      } else if (!call.swap().appliesTo(fingerprint)) {
        results.add(new Verdict(found, Outcome.NOT_APPLIED));
      } else {
        results.add(new Verdict(found, Outcome.APPLIED));
        cell = call.swap().replacementOf(found).acceptedAt(ballot);
        found = cell;
        fingerprint = Swap.fingerprint(found);
      }
    }
    // A write whose condition has failed receives the value at the end of the batch. With an
    // earlier value, its retry would be certain to fail again.
    for (int i = 0; i < batch.size(); i++) {
      if (results.get(i).outcome == Outcome.NOT_APPLIED
          && !batch.get(i).swap().appliesTo(fingerprint)) {
        results.set(i, new Verdict(found, Outcome.NOT_APPLIED));
      }
    }
    return new Attempt(cell, results);
  }

  /** Backs off for a random fraction of the elapsed time, so that one of two rivals can finish. */
  @Override
  void onOutdated(long counter) {
    highestSeenCounter = Math.max(highestSeenCounter, counter);
    isPreempted = true;
    restartNanos =
        coordinator.now + Math.floorMod(ballot.digest(), coordinator.now - startNanos + 1);
  }

  @Override
  boolean canRecover() {
    return isPreempted;
  }

  @Override
  void tick(long now) {
    if (!isPreempted) {
      super.tick(now);
    } else if (now - restartNanos >= 0) {
      prepare();
    }
  }
}
