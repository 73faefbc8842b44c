package io.ashlar.messaging.inbox;

import io.ashlar.messaging.MessagingException;
import io.ashlar.messaging.Position;
import io.ashlar.messaging.engine.Failures;
import io.ashlar.messaging.engine.Loan;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.concurrent.Waits;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Takes received messages into the database: each is handled, dropped or stored.
 *
 * <h2>A transaction</h2>
 *
 * <ol>
 *   <li>Lock the position of the batch's partition, and give up unless it is the expected one.
 *       After a rebalance, the new owner waits here for the old one, and then sees what that has
 *       committed.
 *   <li>Look up the known ids and the parked keys.
 *   <li>For each message: drop a duplicate, store one behind a parked key, and otherwise call the
 *       handler.
 *   <li>Write the new position and the ids, and commit.
 * </ol>
 *
 * <h2>Failures</h2>
 *
 * A savepoint for each message would double the round trips, so a failure rolls back the whole
 * batch. The next batch ends at the failed message and stores it instead of calling its handler. If
 * the culprit is unknown, as with a deferred constraint, the messages get a transaction each.
 */
final class Intake {
  /** Bounds the time for which a slow handler holds the locks and delays the messages before it. */
  static final Duration MAX_TRANSACTION = Duration.ofSeconds(1);

  /** An earlier statement of the transaction has failed, and its exception was swallowed. */
  private static final String TRANSACTION_ABORTED = "25P02";

  private final Group group;
  private final int maxBatch;
  private final Handling<?> handling;
  private final BooleanSupplier isClosed;
  private final KnownIds knownIds;
  private final ParkedKeys parkedKeys;
  private final PositionTable positionTable;

  /** A received message, and the position to store with it. */
  record Pending(Incoming message, int partition, Position next) {}

  Intake(Group group, int maxBatch, Handling<?> handling, BooleanSupplier isClosed) {
    this.group = group;
    this.maxBatch = maxBatch;
    this.handling = handling;
    this.isClosed = isClosed;
    knownIds = new KnownIds(group);
    parkedKeys = new ParkedKeys(group);
    positionTable = new PositionTable(group);
  }

  /**
   * Removes messages from a queue as they are recorded, until it is empty or the inbox closes.
   *
   * @throws MessagingException if the database fails; the call is retryable
   */
  void accept(Deque<Pending> pending, MemberPositions positions) {
    int singles = 0;
    while (!pending.isEmpty() && !isClosed.getAsBoolean()) {
      int partition = pending.getFirst().partition();
      Transaction transaction =
          new Transaction(
              nextBatch(pending, singles > 0 ? 1 : maxBatch), positions.expected(partition));
      try {
        if (!group.database().transaction("record messages of " + group, transaction::run)) {
          positions.markStale(partition);
          pending.removeIf(next -> next.partition() == partition);
          continue;
        }
      } catch (Throwable e) {
        if (transaction.called.isEmpty() || Failures.isConflict(e)) {
          throw e; // No message is to blame.
        }
        if (!transaction.blame(e)) {
          singles = transaction.taken + 1;
        }
        continue;
      }
      for (int i = 0; i < transaction.taken; i++) {
        positions.advanced(partition, pending.removeFirst().next());
      }
      // The next handler probably does the same, so locking a whole batch would be wasted.
      singles = Math.max(transaction.isCut ? 1 : 0, singles - 1);
      handling.committed(transaction.called.size(), transaction.duplicates);
      transaction.failures.forEach(handling::failed);
    }
  }

  private static List<Pending> nextBatch(Deque<Pending> pending, int limit) {
    List<Pending> batch = new ArrayList<>();
    for (Pending next : pending) {
      if (next.partition() != pending.getFirst().partition()) {
        break;
      }
      batch.add(next);
      if (batch.size() == limit || next.message().failure != null) {
        break;
      }
    }
    return batch;
  }

  /** One attempt to record a batch. */
  private final class Transaction {
    final List<Pending> batch;
    final Position expected;
    final List<Incoming> called = new ArrayList<>();
    final List<Incoming> held = new ArrayList<>();
    final List<Handling.Failure> failures = new ArrayList<>();
    int taken;
    int duplicates;

    /** Whether a handler has ended the batch, for example with {@code SET LOCAL}. */
    boolean isCut;

    /** The failure of the last called handler. */
    @Nullable Throwable thrown;

    Transaction(List<Pending> batch, Position expected) {
      this.batch = batch;
      this.expected = expected;
    }

    /** Returns false, without any effect, if the partition is not at the expected position. */
    boolean run(Connection connection) throws Exception {
      int partition = batch.get(0).partition();
      if (!positionTable.lockIfAt(connection, partition, expected)) {
        return false;
      }
      List<Incoming> messages = batch.stream().map(Pending::message).toList();
      Set<UUID> known = knownIds.among(connection, messages);
      Set<UUID> parked = parkedKeys.lockAmong(connection, messages);
      Loan loan = new Loan(connection, handling.watchdog());
      Deadline end = Waits.after(MAX_TRANSACTION);

      for (Incoming message : messages) {
        if (!known.add(message.idHash)) {
          duplicates++;
        } else {
          accept(loan, message, !parked.isEmpty() && parked.contains(message.keyHash()));
        }
        taken++;
        isCut = loan.mustCommit();
        if (isCut || end.hasPassed() || isClosed.getAsBoolean()) {
          break;
        }
      }

      positionTable.advance(loan.reclaim(), partition, batch.get(taken - 1).next());
      knownIds.addHeld(connection, held);
      knownIds.addHandled(connection, called);
      return true;
    }

    private void accept(Loan loan, Incoming message, boolean isParked) throws Exception {
      if (isParked) {
        held.add(message);
        parkedKeys.hold(loan.reclaim(), message);
      } else if (message.failure != null) {
        Handling.Failure failure = handling.judge(message, 1, message.failure);
        parkedKeys.park(loan.reclaim(), failure);
        held.add(message);
        failures.add(failure);
      } else {
        loan.lend();
        called.add(message);
        try {
          handling.call(loan, message, 1);
        } catch (Throwable e) {
          thrown = e;
          throw e;
        }
      }
    }

    /** Marks the message that has failed this transaction, or returns false if that is unknown. */
    boolean blame(Throwable failure) {
      boolean isOwnFailure = thrown != null && !Failures.hasSqlState(thrown, TRANSACTION_ABORTED);
      if (isOwnFailure || batch.size() == 1) {
        called.get(called.size() - 1).failure = thrown != null ? thrown : failure;
        return true;
      }
      return false;
    }
  }
}
