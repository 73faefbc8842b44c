package io.ashlar.messaging.inbox;

import io.ashlar.messaging.Position;
import io.ashlar.messaging.engine.HandlerTransaction;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.concurrent.Waits;
import java.time.Duration;
import java.util.Deque;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Takes one member's received messages into the database. Confined to that member's thread.
 *
 * <p>A transaction repeats these steps for each message of its batch, which by default has one
 * message:
 *
 * <ol>
 *   <li>Advance the partition's position by compare-and-set. After a rebalance, the new owner waits
 *       here for the old one, and then sees what that has committed.
 *   <li>Record the message id. The position cannot replace it, because a message that is sent again
 *       has a new offset.
 *   <li>Drop a duplicate, store a message whose key is parked, and otherwise call the handler.
 * </ol>
 *
 * <p>A failure rolls back the whole batch. The next batch ends at the failed message and parks its
 * key instead of calling its handler. If the commit of a batch fails, the culprit is unknown, so
 * its messages get a transaction each.
 */
final class BatchProcessor {
  /** Bounds the time for which a batch holds its locks and delays its first messages. */
  private static final Duration MAX_BATCH_TIME = Duration.ofSeconds(1);

  private final int maxBatch;
  private final HandlerInvoker invoker;
  private final BooleanSupplier isClosed;
  private final ParkedKeys parkedKeys;
  private final PositionTable positionTable;

  /** The number of following messages that must not share a transaction. */
  private int singles;

  /** A received message, and the position to store with it. */
  record Pending(ReceivedMessage message, int partition, Position next) {}

  BatchProcessor(
      ConsumerGroup group, int maxBatch, HandlerInvoker invoker, BooleanSupplier isClosed) {
    this.maxBatch = maxBatch;
    this.invoker = invoker;
    this.isClosed = isClosed;
    parkedKeys = new ParkedKeys(group);
    positionTable = new PositionTable(group);
  }

  /**
   * Removes messages from a queue as they are recorded, until it is empty or the inbox closes. Can
   * be called again after an exception.
   */
  void process(Deque<Pending> pending, MemberPositions positions) throws Exception {
    while (!pending.isEmpty() && !isClosed.getAsBoolean()) {
      int partition = pending.getFirst().partition();
      Batch batch = new Batch(singles > 0 ? 1 : maxBatch, positions.expected(partition));
      try {
        invoker.inTransaction(transaction -> batch.run(transaction, pending));
      } catch (Throwable e) {
        if (batch.suspect != null && invoker.counts(batch.suspect, e)) {
          batch.suspect.failure = e;
        } else if (batch.handled > 1) {
          singles = batch.taken;
        } else {
          throw e; // No message is to blame.
        }
        continue;
      }
      singles = Math.max(0, singles - 1);
      for (int i = 0; i < batch.taken; i++) {
        positions.advanced(partition, pending.removeFirst().next());
      }
      if (batch.isStale) {
        positions.markStale(partition);
        pending.removeIf(next -> next.partition() == partition);
      }
      invoker.committed(batch.handled, batch.duplicates);
      if (batch.parked != null) {
        invoker.failed(batch.parked);
      }
    }
  }

  /** One transaction on consecutive messages of a partition. */
  private final class Batch {
    final int limit;
    Position position;
    int taken;
    int handled;
    int duplicates;
    boolean isStale;
    HandlerInvoker.@Nullable Failure parked;

    /** The message that is to blame if the transaction fails now. */
    @Nullable ReceivedMessage suspect;

    Batch(int limit, Position position) {
      this.limit = limit;
      this.position = position;
    }

    void run(HandlerTransaction transaction, Deque<Pending> pending) throws Exception {
      int partition = pending.getFirst().partition();
      Deadline end = Waits.after(MAX_BATCH_TIME);
      for (Pending next : pending) {
        if (next.partition() != partition) {
          return;
        }
        take(transaction, next);
        boolean isFull = taken == limit || end.hasPassed() || transaction.mustCommit();
        if (isFull || isStale || parked != null || isClosed.getAsBoolean()) {
          return;
        }
      }
    }

    private void take(HandlerTransaction transaction, Pending next) throws Exception {
      ReceivedMessage message = next.message();
      switch (positionTable.admit(transaction, next.partition(), position, next.next(), message)) {
        case STALE -> {
          isStale = true;
          return;
        }
        case DUPLICATE -> duplicates++;
        case PARKED -> parkedKeys.hold(transaction.reclaim(), message);
        case NEW -> handleOrPark(transaction, message);
      }
      position = next.next();
      taken++;
    }

    private void handleOrPark(HandlerTransaction transaction, ReceivedMessage message)
        throws Exception {
      if (message.failure != null) {
        parked = invoker.judge(message, 1, message.failure);
        parkedKeys.park(transaction.reclaim(), parked);
        return;
      }
      suspect = message;
      invoker.call(transaction, message, 1);
      if (++handled > 1) {
        transaction.reclaim(); // Fails if this handler has swallowed an SQL error.
        suspect = null;
      }
    }
  }
}
