package io.ashlar.messaging.inbox;

import io.ashlar.messaging.Position;
import io.ashlar.messaging.engine.HandlerTransaction;
import java.util.Deque;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Handles the messages that one group member has received, and records them in the database.
 * Confined to that member's thread.
 *
 * <p>Each message has a transaction with these steps:
 *
 * <ol>
 *   <li>Advance the partition's position by compare-and-set. After a rebalance, the new owner waits
 *       here for the old one, and then sees what the old owner has committed.
 *   <li>Record the message id. The position cannot replace it, because a message that is sent again
 *       has a new offset.
 *   <li>Drop a duplicate, store a message whose key is parked, and otherwise call the handler.
 * </ol>
 *
 * <p>If the handler or its commit fails, all three roll back. The next transaction repeats them,
 * and parks the key instead of calling the handler.
 */
final class MessageProcessor {
  private final HandlerInvoker invoker;
  private final BooleanSupplier isClosed;
  private final ParkedKeys parkedKeys;
  private final PositionTable positionTable;

  /** A received message, and the position to store with it. */
  record Pending(ReceivedMessage message, int partition, Position next) {}

  MessageProcessor(ConsumerGroup group, HandlerInvoker invoker, BooleanSupplier isClosed) {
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
      Pending first = pending.getFirst();
      int partition = first.partition();
      Attempt attempt = new Attempt(first, positions.expected(partition));
      try {
        invoker.inTransaction(attempt);
      } catch (Throwable e) {
        if (!attempt.hasCalledHandler) {
          throw e; // The failure was not caused by this message.
        }
        // Continues immediately, because a pause would hold up all other keys. If the database is
        // down, the next transaction fails before the handler, and the loop backs off then.
        if (!invoker.tryExcuse(first.message(), e)) {
          first.message().failure = e;
        }
        continue;
      }
      if (attempt.isStale) {
        positions.markStale(partition);
        pending.removeIf(next -> next.partition() == partition);
      } else {
        positions.advanced(partition, pending.removeFirst().next());
      }
      invoker.committed(attempt.hasCalledHandler ? 1 : 0, attempt.isDuplicate ? 1 : 0);
      if (attempt.parked != null) {
        invoker.failed(attempt.parked);
      }
    }
  }

  /** One transaction for one message. */
  private final class Attempt implements HandlerInvoker.Work {
    final Pending pending;
    final Position expected;
    boolean isStale;
    boolean isDuplicate;
    boolean hasCalledHandler;
    HandlerInvoker.@Nullable Failure parked;

    Attempt(Pending pending, Position expected) {
      this.pending = pending;
      this.expected = expected;
    }

    @Override
    public void run(HandlerTransaction transaction) throws Exception {
      ReceivedMessage message = pending.message();
      switch (positionTable.admit(
          transaction, pending.partition(), expected, pending.next(), message)) {
        case STALE -> isStale = true;
        case DUPLICATE -> isDuplicate = true;
        case PARKED -> parkedKeys.hold(transaction.connection(), message);
        case NEW -> handleOrPark(transaction, message);
      }
    }

    private void handleOrPark(HandlerTransaction transaction, ReceivedMessage message)
        throws Exception {
      if (message.failure == null) {
        hasCalledHandler = true;
        invoker.call(transaction, message, 1);
      } else {
        parked = invoker.failureOf(message, 1, message.failure);
        parkedKeys.park(transaction.connection(), parked);
      }
    }
  }
}
