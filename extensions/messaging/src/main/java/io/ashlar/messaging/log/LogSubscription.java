package io.ashlar.messaging.log;

import io.ashlar.messaging.Delivery;
import io.ashlar.messaging.Position;
import io.ashlar.messaging.PositionStore;
import io.ashlar.messaging.Subscription;
import io.ashlar.messaging.engine.Checks;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.concurrent.Waits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A member of a consumer group of a {@link LogBus}. */
final class LogSubscription implements Subscription {
  private static final int MAX_MESSAGES = 500;
  private static final long MAX_BYTES_PER_PARTITION = 256 << 10;

  private final Topic topic;
  private final String group;
  private final Catalog catalog;
  private final @Nullable PositionStore store;
  private final Semaphore wakeUps = new Semaphore(0);

  /** By partition. Changed by the polling thread, and also read by {@link #toString}. */
  private final Map<Integer, Cursor> cursors = new ConcurrentHashMap<>();

  /** Rotates the partition that is read first, so that a busy one starves no other. */
  private int polls;

  private boolean isClosed;

  LogSubscription(Topic topic, String group, Catalog catalog, @Nullable PositionStore store) {
    this.topic = topic;
    this.group = group;
    this.catalog = catalog;
    this.store = store;
  }

  @Override
  public List<Delivery> poll(Duration maxWait) {
    Deadline deadline = Waits.within(maxWait);
    try {
      do {
        wakeUps.drainPermits();
        checkOpen();
        topic.rebalance(this, group, cursors);
        List<Delivery> deliveries = LogBus.onDisk("receive from " + topic.name(), this::read);
        if (!deliveries.isEmpty()) {
          return deliveries;
        }
      } while (!deadline.hasPassed()
          && wakeUps.tryAcquire(deadline.leftNanos(), TimeUnit.NANOSECONDS));
    } catch (InterruptedException e) {
      throw Waits.interrupted("receive from " + topic.name(), e);
    }
    return List.of();
  }

  private List<Delivery> read() {
    List<Cursor> order = new ArrayList<>(cursors.values());
    order.forEach(cursor -> cursor.load(catalog));
    Collections.rotate(order, polls++);
    List<Delivery> deliveries = new ArrayList<>();
    order.forEach(cursor -> cursor.read(deliveries, MAX_MESSAGES, MAX_BYTES_PER_PARTITION));
    return deliveries;
  }

  @Override
  public void commit() {
    checkOpen();
    for (Cursor cursor : reading()) {
      LogBus.onDisk("commit", () -> catalog.commit(cursor.key(), cursor.bookmark()));
    }
  }

  @Override
  public Map<Integer, Position> positions() {
    return reading().stream()
        .collect(Collectors.toMap(cursor -> cursor.key().partition(), Cursor::next));
  }

  @Override
  public void reload(int partition) {
    Optional.ofNullable(cursors.get(partition)).ifPresent(Cursor::reload);
  }

  private List<Cursor> reading() {
    return cursors.values().stream().filter(Cursor::isReading).toList();
  }

  @Nullable PositionStore store() {
    return store;
  }

  private void checkOpen() {
    Checks.open(topic.isClosed(), "the bus");
    Checks.open(isClosed, "the subscription");
  }

  /** Ends the wait of {@link #poll}. Called by any thread. */
  void wake() {
    if (wakeUps.availablePermits() == 0) {
      wakeUps.release();
    }
  }

  @Override
  public void close() {
    isClosed = true;
    topic.leave(this, group, cursors);
  }

  @Override
  public String toString() {
    return group + "/" + topic.name() + " has the partitions " + new TreeSet<>(cursors.keySet());
  }
}
