package io.ashlar.messaging.engine;

import io.ashlar.messaging.format.MessageIds;
import java.sql.Connection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Supplies the ids of the messages that a handler sends. When the handler runs again after a
 * database restore, it sends the same ids, so downstream inboxes drop the repeated messages.
 *
 * <p>Only sends in the handler's own transaction count. A separate transaction can commit although
 * the attempt fails, and the next attempt must not reuse its id for a different message.
 */
public final class DerivedIds {
  private static final ThreadLocal<DerivedIds> CURRENT = new ThreadLocal<>();

  private final String cause;
  private final HandlerTransaction transaction;

  /**
   * Counted by topic, type and key, so that an optional message does not shift the ids of the
   * others.
   */
  private final Map<String, Integer> sends = new HashMap<>();

  private DerivedIds(String cause, HandlerTransaction transaction) {
    this.cause = cause;
    this.transaction = transaction;
  }

  /** Begins a handler call in this thread. The cause identifies the group and the message. */
  public static void begin(String cause, HandlerTransaction transaction) {
    CURRENT.set(new DerivedIds(cause, transaction));
  }

  public static void end() {
    CURRENT.remove();
  }

  /** Returns the next id, or empty unless this thread runs a handler in the given transaction. */
  public static Optional<UUID> next(Connection connection, String kind) {
    DerivedIds current = CURRENT.get();
    if (current == null
        || !Database.on(
            connection, "identify the transaction", current.transaction::isSameTransaction)) {
      return Optional.empty();
    }
    return Optional.of(
        MessageIds.derive(
            current.cause + "/" + kind + "/" + current.sends.merge(kind, 1, Integer::sum)));
  }
}
