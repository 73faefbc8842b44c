package io.ashlar.kv.coordinator;

import static io.ashlar.kv.topology.ReplicaSet.MAJORITY;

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
 * <p>A batch of reads prepares only if it finds a promise. Otherwise it writes the newest cell back
 * with its tag, because a promise of its own would send further reads here, and a key that is only
 * read would be rewritten indefinitely.
 */
final class Proposal extends QuorumOperation<@Nullable Void> {
  /** A forwarded call, and the memory that it holds. */
  record Call(Neighbor sender, long number, Swap swap, int bytes) {}

  /** The cell that a call has found, and whether the call has replaced it or came too late. */
  record Verdict(Cell found, boolean isApplied, boolean isOverdue) {}

  /** A cell that was sent for acceptance, with a verdict for each call. */
  private record Attempt(Cell cell, List<Verdict> verdicts) {}

  final List<Call> batch = new ArrayList<>();

  /** The calls that have arrived later. They join the batch until it is first evaluated. */
  final List<Call> waiting = new ArrayList<>();

  /** The verdicts of the batch, once the proposal has succeeded. */
  List<Verdict> verdicts = List.of();

  private final List<Attempt> attempts = new ArrayList<>();
  private Cell ballot = Cell.tombstone();
  private boolean isAccepting;
  private @Nullable Cell merged;
  private long floor;
  private long high;
  private boolean isPreempted;
  private long restartNanos;

  Proposal(Coordinator coordinator, Binding binding, byte[] key, List<Call> calls) {
    super(coordinator, binding);
    this.key = key;
    batch.addAll(calls);
    startNanos = coordinator.now;
    deadlineNanos = startNanos + coordinator.proposalNanos();
  }

  /** Returns the size of the largest new value of the batch. */
  int growthBytes() {
    return batch.stream().mapToInt(call -> call.swap.growthBytes()).max().orElse(0);
  }

  /**
   * Adds the waiting calls to the batch, but no new value unless the replicas have confirmed that
   * they have room. A caller that has often lost goes first, so that it does not starve.
   */
  private void admitWaiting() {
    boolean hasRoom = growthBytes() > 0;
    Predicate<Call> fits = call -> hasRoom || call.swap.growthBytes() == 0;
    waiting.stream().filter(fits).forEach(batch::add);
    waiting.removeIf(fits);
    batch.sort(Comparator.comparingInt(call -> -call.swap.retries()));
  }

  /** Returns whether a replica may hold the effect of a call of the batch. */
  boolean mayHaveApplied(int index) {
    return mayHaveWritten()
        && attempts.stream().anyMatch(each -> each.verdicts.get(index).isApplied);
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
    } else if (batch.stream().allMatch(call -> call.swap.next() == null)) {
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
    long counter = coordinator.counters.next(key, Math.max(high, bound.topology().counterBase()));
    ballot = Cell.tombstone().stamp(counter, coordinator.writer(), 0);
    isAccepting = false;
    isPreempted = false;
    merged = null;
    floor = 0;
  }

  @Override
  void send(Neighbor replica) {
    int growth = growthBytes();
    if (isAccepting) {
      Cell cell = attempts.get(attempts.size() - 1).cell;
      Priority priority = growth > 0 ? Priority.ADMITTED : Priority.URGENT;
      Message.store(to(replica, cell.length), number, key, priority, cell);
    } else if (isQuerying()) {
      Message.fetch(to(replica, 0), number, key, true);
    } else {
      Message.write(to(replica, 0), MessageType.PREPARE, number, key, growth, ballot);
    }
  }

  /** A replica that the partition is moving to gives its promise, but has incomplete data. */
  @Override
  void accept(int position, Message response) {
    if (!isAccepting && position < replicas.current().size()) {
      Cell cell = response.hasBody() ? response.cell() : null;
      Cell next = Merge.of(merged, floor, cell, response.purgeFloor());
      if (Merge.changes(merged, next) && (next == null || reserve(next.length))) {
        merged = next == null ? null : next.copy();
      }
      floor = Math.max(floor, response.purgeFloor());
    }
  }

  @Override
  void onQuorum() {
    Cell newest = merged == null ? Cell.tombstone() : merged;
    if (isAccepting) {
      succeed(null);
    } else if (isUpdating()) {
      beginAccepting(newest);
    } else if (newest.hasPromise()) {
      prepare();
    } else if (newest.counter() <= floor) {
      verdicts = evaluate(newest).verdicts;
      succeed(null); // The key is absent, or all replicas have its cell.
    } else {
      attempt(evaluate(newest), newest);
    }
  }

  private void beginAccepting(Cell newest) {
    Attempt own =
        attempts.stream().filter(each -> each.cell.compareTags(newest) == 0).findAny().orElse(null);
    if (attempts.isEmpty()) {
      admitWaiting();
    } else if (own == null && mayBeOvertaken(attempts.get(0).cell, newest)) {
      rejection = Rejection.PREEMPTED;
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

  /** Up to the purge floor, a later deletion may have vanished without a trace. */
  private boolean mayBeOvertaken(Cell first, Cell newest) {
    return newest.compareTags(first) > 0 || floor >= first.counter();
  }

  private Attempt evaluate(Cell newest) {
    Cell cell = newest;
    Cell found = coordinator.isLive(newest) ? newest : Cell.tombstone();
    byte[] fingerprint = Swap.fingerprint(found);
    List<Verdict> results = new ArrayList<>();
    long nanos = coordinator.readTicker();
    for (Call call : batch) {
      boolean isOverdue = call.swap.isOverdue(nanos);
      boolean isApplied = !isOverdue && call.swap.appliesTo(fingerprint);
      results.add(new Verdict(found, isApplied, isOverdue));
      if (isApplied) {
        cell = call.swap.replacementOf(found).acceptedAt(ballot);
        found = cell;
        fingerprint = Swap.fingerprint(found);
      }
    }
    return new Attempt(cell, results);
  }

  /** Backs off for a random share of the time so far, so that one of two rivals can finish. */
  @Override
  void onOutdated(long counter) {
    high = Math.max(high, counter);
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
