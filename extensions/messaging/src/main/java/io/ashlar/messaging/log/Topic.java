package io.ashlar.messaging.log;

import io.ashlar.messaging.Envelope;
import io.ashlar.messaging.PositionStore;
import io.ashlar.messaging.Subscription;
import io.ashlar.messaging.engine.Checks;
import io.ashlar.messaging.format.EnvelopeFormat;
import io.ashlar.messaging.format.Partitioner;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** The partitions of a topic, and the members of its groups. Thread-safe. */
final class Topic {
  private final String name;
  private final Catalog catalog;
  private final TopicHistory history;
  private final List<Partition> partitions = new ArrayList<>();
  private final Map<String, List<LogSubscription>> groups = new ConcurrentHashMap<>();

  /** The member that is reading each partition of each group. */
  private final Map<Catalog.Key, LogSubscription> owners = new ConcurrentHashMap<>();

  private volatile boolean isClosed;

  Topic(String name, int count, Path folder, LogSettings settings, Catalog catalog) {
    this.name = name;
    this.catalog = catalog;
    try {
      for (int i = 0; i < count; i++) {
        partitions.add(new Partition(folder.resolve(Integer.toString(i)), settings));
      }
      history = catalog.opened(name, partitions.stream().map(Partition::end).toList());
    } catch (Throwable e) {
      partitions.forEach(Partition::close);
      throw e;
    }
  }

  /** Appends nothing if a message is too large. Returns the number of messages. */
  int append(List<Envelope> envelopes, int maxBytes) {
    Map<Integer, List<ByteBuffer>> records = new HashMap<>();
    for (Envelope envelope : envelopes) {
      ByteBuffer record = EnvelopeFormat.encode(envelope, Partition.PREFIX_BYTES);
      if (record.capacity() > maxBytes) {
        Checks.size(name, envelope.sizeBytes(), maxBytes);
      }
      records
          .computeIfAbsent(
              Partitioner.partition(envelope.key(), partitions.size()), p -> new ArrayList<>())
          .add(record);
    }
    try {
      records.forEach((partition, batch) -> partitions.get(partition).append(batch));
    } finally {
      wakeAll();
    }
    return envelopes.size();
  }

  Subscription subscribe(String group, @Nullable PositionStore store) {
    LogSubscription member = new LogSubscription(this, group, catalog, store);
    members(group).add(member);
    wakeAll();
    return member;
  }

  private List<LogSubscription> members(String group) {
    return groups.computeIfAbsent(group, absent -> new CopyOnWriteArrayList<>());
  }

  /**
   * Gives a member the partitions that are meant for it and free, and takes the others from it. A
   * partition thus moves only between two polls of its owner, who has had the chance to commit.
   */
  void rebalance(LogSubscription member, String group, Map<Integer, Cursor> cursors) {
    List<LogSubscription> members = List.copyOf(members(group));
    int index = members.indexOf(member);
    for (int i = 0; i < partitions.size(); i++) {
      Catalog.Key key = new Catalog.Key(name, i, group);
      boolean isMeant = index >= 0 && i % members.size() == index;
      Cursor cursor = cursors.get(i);
      if (isMeant && cursor == null && owners.putIfAbsent(key, member) == null) {
        cursors.put(i, new Cursor(key, partitions.get(i), history, member.store()));
      } else if (!isMeant && cursor != null) {
        cursors.remove(i);
        cursor.close();
        owners.remove(key);
        wakeAll();
      }
    }
  }

  void leave(LogSubscription member, String group, Map<Integer, Cursor> cursors) {
    members(group).remove(member);
    rebalance(member, group, cursors);
    wakeAll();
  }

  private void wakeAll() {
    groups.values().forEach(members -> members.forEach(LogSubscription::wake));
  }

  long lag(String group) {
    long lag = 0;
    for (int i = 0; i < partitions.size(); i++) {
      Partition partition = partitions.get(i);
      long committed = catalog.committed(new Catalog.Key(name, i, group)).offset();
      lag += Math.max(0, partition.highWatermark() - Math.max(committed, partition.firstOffset()));
    }
    return lag;
  }

  void applyRetention() {
    partitions.forEach(Partition::applyRetention);
  }

  String name() {
    return name;
  }

  boolean isClosed() {
    return isClosed;
  }

  void close() {
    isClosed = true;
    partitions.forEach(Partition::close);
    wakeAll();
  }
}
