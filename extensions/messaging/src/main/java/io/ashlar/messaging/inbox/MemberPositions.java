package io.ashlar.messaging.inbox;

import static java.util.Objects.requireNonNull;

import io.ashlar.messaging.Position;
import io.ashlar.messaging.PositionStore;
import io.ashlar.messaging.Subscription;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The positions that one member expects to find in the database. Confined to the member's thread.
 *
 * <p>The database is the source of truth. If it holds something else, then another member has
 * advanced the partition, an operator has resumed it, or a restore or failover has moved it back.
 * In each case the member discards what it has fetched and seeks to the stored position.
 */
final class MemberPositions implements PositionStore {
  private static final Logger LOG = LoggerFactory.getLogger(MemberPositions.class);

  private final ConsumerGroup group;
  private final PositionTable table;

  /** By partition; an empty value means that the partition is stopped or paused. */
  private final Map<Integer, Optional<Position>> expected = new HashMap<>();

  private final Set<Integer> stale = new HashSet<>();

  MemberPositions(ConsumerGroup group) {
    this.group = group;
    table = new PositionTable(group);
  }

  @Override
  public Optional<Position> load(int partition, Position initial) {
    Optional<Position> stored = table.load(partition, initial);
    expected.put(partition, stored);
    return stored;
  }

  @Override
  public void stop(int partition, String reason) {
    if (table.stopIfAt(partition, expected(partition), reason)) {
      LOG.error(
          "{} has stopped partition {}: {}. Send lost messages again with Outbox.replay,"
              + " and then call Inbox.resume",
          group,
          partition,
          reason);
    }
    markStale(partition);
  }

  /** Returns the stored position of a partition that the subscription is reading. */
  Position expected(int partition) {
    return requireNonNull(expected.get(partition)).orElseThrow();
  }

  void advanced(int partition, Position next) {
    expected.put(partition, Optional.of(next));
  }

  boolean hasStale() {
    return !stale.isEmpty();
  }

  void markStale(int partition) {
    stale.add(partition);
  }

  /** Finds changed positions without waiting for a message, which may never come. */
  void compareWithDatabase() {
    Map<Integer, Position> stored = table.loadAll();
    expected.forEach((partition, position) -> {
      if (!position.equals(Optional.ofNullable(stored.get(partition)))) {
        markStale(partition);
      }
    });
  }

  /**
   * Stores the positions that have moved without a message, and reloads the stale ones. Every
   * polled message must have been recorded, unless its partition is stale.
   */
  void reconcile(Subscription subscription) {
    subscription
        .positions()
        .forEach((partition, position) -> {
          if (stale.contains(partition) || position.equals(expected(partition))) {
            return;
          }
          if (table.compareAndSet(partition, expected(partition), position)) {
            advanced(partition, position);
          } else {
            markStale(partition);
          }
        });
    stale.forEach(subscription::reload);
    expected.keySet().removeAll(stale);
    stale.clear();
  }
}
