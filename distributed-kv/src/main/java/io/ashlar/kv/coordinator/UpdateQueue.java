package io.ashlar.kv.coordinator;

import static io.ashlar.kv.topology.ReplicaSet.MAJORITY;

import io.ashlar.kv.OverloadedException;
import io.ashlar.kv.coordinator.Evaluation.Outcome;
import io.ashlar.kv.coordinator.Operation.Delivery;
import io.ashlar.kv.version.Cell;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The updates of one key through one bucket object. Those that arrive during a write share the next
 * one, as in a group commit. A queue exists only while it has updates. Confined to the event loop.
 *
 * <p>The updates that will share the next write are the <i>batch</i>, and the others are
 * <i>waiting</i>. A batch passes through three states:
 *
 * <ol>
 *   <li><b>Reading</b> the key. The waiting updates join the batch when the value arrives.
 *   <li><b>Evaluating</b> the functions, outside the event loop.
 *   <li><b>Writing</b> the last result, on the condition that the key still has the value that was
 *       read. A conflict returns the current value, and the batch evaluates again.
 * </ol>
 *
 * <p>These invariants make the outcome equal to that of the same updates one after another:
 *
 * <ul>
 *   <li>A caller gets the result or the exception of its function only after the write has
 *       succeeded, because it may depend on the result of an earlier function.
 *   <li>If all functions throw, nothing is written, so no write confirms the value. An exception
 *       then counts only if the value was requested after its update had arrived.
 *   <li>An update that ends before its write is sent has no effect, because the rest of the batch
 *       starts again without it.
 *   <li>The proposer accepts a write only until the earliest deadline of its updates, so it cannot
 *       overwrite a write that began after one of them had failed. The others still wait for the
 *       response.
 * </ul>
 *
 * <p>Two rules let a steady stream of updates make progress. An update with too little time left
 * fails before its function runs ({@link #dropHurried}). A write that keeps losing gets its turn
 * from the proposer ({@link Reservations}).
 */
final class UpdateQueue implements Operation.Sharers {
  /** One quick attempt says little about the next, which may have to wait for a rival's turn. */
  private static final double REQUIRED_TIME_DECAY = 0.9;

  private final Updater updater;
  private final Coordinator coordinator;
  private final Binding binding;
  private final byte[] key;

  private Set<Update> waiting = new LinkedHashSet<>();
  private Set<Update> batch = new LinkedHashSet<>();

  /** The updates of the batch that arrived after its value had been requested. */
  private Set<Update> latecomers = Set.of();

  /** The read or the write in progress, or null while the batch is evaluating. */
  private @Nullable QuorumOperation<?> step;

  /** The evaluation that is running or being written, or null while the batch is reading. */
  private @Nullable Evaluation evaluation;

  /**
   * Whether the batch is starting again because one of its updates has ended. No waiting update may
   * join such a batch, because a stream of updates with short deadlines could otherwise keep it
   * from ever being written.
   */
  private boolean isRepeating;

  /** The memory of the last step, whose values are still in use. */
  private long heldBytes;

  /**
   * How many writes in a row have lost, which gives the next one precedence. The queue keeps that
   * precedence even if the updates that have earned it expire, and keeps a part of it after a win:
   * see {@link Reservations#retriesAfterWin}.
   */
  private int losses;

  /** When the last <i>attempt</i> began, which is an evaluation and the write of its result. */
  private long attemptStartNanos;

  /** The time that an update must have left to join an attempt: the longest recent attempt. */
  private long requiredNanos;

  /** The longest recent evaluation. */
  private long evaluationNanos;

  UpdateQueue(Updater updater, byte[] key) {
    this.updater = updater;
    this.coordinator = updater.coordinator;
    this.binding = updater.binding;
    this.key = key;
  }

  void add(Update update) {
    update.queue = this;
    waiting.add(update);
    if (batch.isEmpty()) {
      read();
    }
  }

  // Reading

  /** Reads the key for the rest of the batch, or else for the waiting updates. */
  private void read() {
    abandonStep();
    dropAbandoned();
    isRepeating &= !batch.isEmpty();
    admitWaiting();
    if (batch.isEmpty()) {
      updater.retire(key, this);
    } else {
      begin(new ReadOperation(coordinator, binding, key, MAJORITY));
    }
  }

  private void repeat() {
    isRepeating = true;
    read();
  }

  /** Moves the waiting updates into the batch, and returns them. */
  private Set<Update> admitWaiting() {
    if (isRepeating || waiting.isEmpty()) {
      return Set.of();
    }
    Set<Update> admitted = waiting;
    waiting = new LinkedHashSet<>();
    admitted.forEach(update -> update.hasJoinedABatch = true);
    batch.addAll(admitted);
    return admitted;
  }

  /** Starts a read or a write, which continues for as long as any update waits for it. */
  private void begin(QuorumOperation<?> next) {
    long now = coordinator.now;
    step = next;
    next.sharedBy = this;
    next.startNanos = now;
    next.deadlineNanos = now + timesLeft().max(Long::compare).orElseThrow();
    coordinator.beginShared(next);
  }

  private Stream<Update> updates() {
    return Stream.concat(batch.stream(), waiting.stream());
  }

  private Stream<Long> timesLeft() {
    return batch.stream().map(update -> update.deadlineNanos - coordinator.now);
  }

  @Override
  public void onStepEnded(Operation<?> ended, @Nullable Throwable failure) {
    if (!ended.equals(step)) {
      coordinator.admission.shrink(ended.reservedBytes); // It was abandoned.
      return;
    }
    step = null;
    heldBytes = ended.reservedBytes;
    if (ended instanceof ConditionalWrite write) {
      onWriteEnded(write, Objects.requireNonNull(evaluation), failure);
    } else if (failure != null) {
      failBatch(failure);
    } else {
      ReadOperation read = (ReadOperation) ended;
      evaluate(read.result().whole(), read.bound.typeVersion());
    }
  }

  // Evaluating

  private void evaluate(Cell found, int typeVersion) {
    latecomers = admitWaiting();
    dropAbandoned();
    dropHurried();
    if (batch.isEmpty()) {
      read();
      return;
    }
    attemptStartNanos = coordinator.now;
    evaluation = new Evaluation(coordinator, this, List.copyOf(batch), found, typeVersion);
    Update first = batch.iterator().next();
    if (batch.size() > 1) {
      coordinator.runFunctions(evaluation);
      return;
    }
    first.suspendTimeout(); // The time of its own function does not count against a caller.
    if (first.delivery() == Delivery.CALLBACK) {
      coordinator.runFunctions(evaluation);
    } else {
      first.callerTask().complete(evaluation);
    }
  }

  /** Learns from the duration of the current attempt, if there is one, whatever its outcome. */
  private void endAttempt() {
    if (evaluation != null) {
      evaluation = null;
      requiredNanos = longestRecent(requiredNanos);
    }
  }

  /** Returns the time since the attempt began, or the decayed earlier maximum if that is longer. */
  private long longestRecent(long earlierNanos) {
    long elapsedNanos = coordinator.now - attemptStartNanos;
    return Math.max(elapsedNanos, (long) (earlierNanos * REQUIRED_TIME_DECAY));
  }

  /** Writes the result of an evaluation, unless it is no longer valid. */
  void onEvaluated(Evaluation done) {
    if (!done.equals(evaluation)) {
      return; // All its updates have ended.
    }
    evaluationNanos = longestRecent(evaluationNanos);
    dropAbandoned();
    List<Update> evaluated = done.outcomes.stream().map(Outcome::update).toList();
    if (evaluated.isEmpty() || !batch.containsAll(evaluated)) {
      batch.forEach(Update::renewTimeout);
      repeat();
      return;
    }
    postponeAllBut(evaluated);
    batch.forEach(Update::renewTimeout);
    if (done.result != null) {
      write(done, done.result);
      return;
    }
    for (Outcome outcome : done.outcomes) {
      if (!latecomers.contains(outcome.update())) {
        takeOut(outcome.update()).endWith(outcome.thrown());
      }
    }
    read();
  }

  /** Moves the updates that were not evaluated from the batch back to the head of the queue. */
  private void postponeAllBut(List<Update> evaluated) {
    if (evaluated.size() < batch.size()) {
      Set<Update> postponed = batch;
      evaluated.forEach(postponed::remove);
      postponed.forEach(update -> update.wasPostponed = true);
      postponed.addAll(waiting);
      waiting = postponed;
      batch = new LinkedHashSet<>(evaluated);
    }
  }

  // Writing

  private void write(Evaluation done, Cell result) {
    releaseMemory(); // The write reserves it again.
    long timeToLiveMillis = result.isTombstone() ? 0 : updater.timeToLiveMillis;
    long earliestDeadline = coordinator.now + timesLeft().min(Long::compare).orElseThrow();
    begin(
        new ConditionalWrite(coordinator, binding, key, result, timeToLiveMillis)
            .expecting(done.found, losses, done.keepsExpiry)
            .shared(earliestDeadline, done.earlierResultBytes));
  }

  private void onWriteEnded(ConditionalWrite write, Evaluation done, @Nullable Throwable failure) {
    if (failure instanceof OverloadedException) {
      onNoCapacity(done, failure);
      return;
    } else if (failure != null) {
      failBatch(failure);
      return;
    }
    // The time that an update has spent waiting for this write does not count against its timeout.
    waiting.stream().filter(update -> !update.hasJoinedABatch).forEach(Update::renewTimeout);
    Cell conflict = write.conflict();
    if (write.isWithdrawn()) {
      repeat();
    } else if (conflict != null) {
      onConflict(conflict, write.bound.typeVersion());
    } else {
      onWritten(done);
    }
  }

  private void onWritten(Evaluation done) {
    losses = Reservations.retriesAfterWin(losses);
    List<Outcome> outcomes = outcomesOfBatch(done);
    // The results occupy memory until the last caller has received its own.
    outcomes.get(outcomes.size() - 1).update().reservedBytes += heldBytes;
    heldBytes = 0;
    outcomes.forEach(outcome -> takeOut(outcome.update()).endWith(outcome.thrown()));
    read();
  }

  private void onConflict(Cell found, int typeVersion) {
    losses++;
    for (Update update : List.copyOf(batch)) {
      if (++update.conflicts == 1) {
        update.firstConflictNanos = coordinator.now;
      }
      if (coordinator.now - update.firstConflictNanos > coordinator.timeoutNanos()) {
        String reason = "other writes of its key came first " + update.conflicts + " times";
        takeOut(update).fail(update.overloaded(reason));
      } else {
        update.renewTimeout();
      }
    }
    isRepeating = false;
    endAttempt();
    evaluate(found, typeVersion);
  }

  /**
   * Fails the updates whose results are about as large as the value that did not fit. The others
   * start again, because a deletion or a much smaller value may succeed.
   */
  private void onNoCapacity(Evaluation done, Throwable failure) {
    Cell rejected = Objects.requireNonNull(done.result);
    int minFailedBytes = rejected.isTombstone() ? 0 : rejected.length / 2;
    for (Outcome outcome : outcomesOfBatch(done)) {
      if (outcome.valueBytes() >= minFailedBytes) {
        takeOut(outcome.update()).fail(failure);
      }
    }
    repeat();
  }

  private List<Outcome> outcomesOfBatch(Evaluation done) {
    return done.outcomes.stream().filter(outcome -> batch.contains(outcome.update())).toList();
  }

  // Updates that end early

  /** Returns the read or the write that an update takes part in, or null. */
  @Nullable QuorumOperation<?> stepOf(Update update) {
    return batch.contains(update) ? step : null;
  }

  /** Does the periodic work for one update. */
  void tick(Update update) {
    if (update.isCancelled() && stepOf(update) == null) {
      update.endWith(new CancellationException());
    } else if (step != null && step.isStranded() && !waiting.isEmpty()) {
      moveWaitingToNewQueue();
    }
  }

  /**
   * Moves the waiting updates to a new queue, which competes with this one. The batch has to wait
   * out its deadlines for a proposer that has failed, but the others can use the next proposer.
   */
  private void moveWaitingToNewQueue() {
    updater.retire(key, this);
    List<Update> moved = List.copyOf(waiting);
    waiting.clear();
    moved.forEach(update -> updater.queueOf(key).add(update));
  }

  /** Forgets an update that has expired, was cancelled, or has failed with its store. */
  void remove(Update update) {
    if (!batch.remove(update)) {
      waiting.remove(update);
    } else if (batch.isEmpty() || (step instanceof ConditionalWrite && !step.mayHaveWritten())) {
      repeat();
    }
  }

  /** Ends the updates of the batch that no caller waits for. No write may be in flight. */
  private void dropAbandoned() {
    for (Update update : List.copyOf(batch)) {
      if (update.isCancelled()) {
        takeOut(update).endWith(new CancellationException());
      } else if (update.isOverdue()) {
        coordinator.expireIfOverdue(takeOut(update));
      }
    }
  }

  /**
   * Fails the updates whose deadline or timeout would probably pass during the attempt, and so
   * waste it for all. Repeating the attempt does not help in a backlog, where the next update is
   * then about to expire. The most patient updates always stay, so that their attempt corrects the
   * estimate.
   *
   * <p>A deadline is never renewed, so it must leave time for a second evaluation in two cases.
   * After a loss, the batch has grown, and a deadline that passes would also waste its turn. In a
   * backlog, the oldest update would otherwise cut each evaluation as short as the last one, and
   * the batches could never grow enough to catch up.
   */
  private void dropHurried() {
    long maxLeftNanos =
        updates().mapToLong(update -> update.deadlineNanos - coordinator.now).max().orElse(0);
    requiredNanos = Math.min(requiredNanos, maxLeftNanos / 2);
    long withMarginNanos = Math.min(requiredNanos + evaluationNanos, maxLeftNanos / 2);
    for (Update update : List.copyOf(batch)) {
      boolean needsMargin = losses > 0 || update.wasPostponed;
      if (update.deadlineNanos - coordinator.now < requiredNanos
          || (needsMargin && update.callerDeadlineNanos - coordinator.now < withMarginNanos)) {
        takeOut(update).fail(update.overloaded("too little time was left for the write"));
      }
    }
  }

  private void failBatch(Throwable failure) {
    List.copyOf(batch).forEach(update -> takeOut(update).fail(failure));
    read();
  }

  /** Removes an update from the batch, so that ending it does not call {@link #remove}. */
  private Update takeOut(Update update) {
    batch.remove(update);
    update.queue = null;
    return update;
  }

  private void abandonStep() {
    QuorumOperation<?> abandoned = step;
    step = null;
    endAttempt();
    latecomers = Set.of();
    releaseMemory();
    if (abandoned != null) {
      abandoned.fail(new CancellationException());
    }
  }

  // Memory

  private void releaseMemory() {
    coordinator.admission.shrink(heldBytes);
    heldBytes = 0;
  }

  @Override
  public long reservedBytes() {
    return updates().mapToLong(update -> update.reservedBytes).sum();
  }
}
