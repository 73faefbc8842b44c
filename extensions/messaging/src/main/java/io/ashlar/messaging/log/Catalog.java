package io.ashlar.messaging.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.messaging.MessagingException;
import io.ashlar.messaging.log.TopicHistory.Epoch;
import io.ashlar.storage.log.LogOptions;
import io.ashlar.storage.log.WriteAheadLog;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The topics and the committed offsets of all groups, in a log in which the last record for a key
 * wins. Kafka keeps its offsets in the same way, in a compacted topic. Thread-safe.
 *
 * <p>A commit is not synced: losing it only delivers messages again.
 */
final class Catalog {
  private static final String VERSION = "1";
  private static final int MIN_RECORDS_TO_COMPACT = 10_000;

  private final ReentrantLock lock = new ReentrantLock();

  // Guarded by the lock.
  private final WriteAheadLog log;
  private final Map<String, Integer> topics = new HashMap<>();
  private final Map<Key, Bookmark> commits = new HashMap<>();
  private final Map<String, TopicHistory> histories = new HashMap<>();
  private long records;
  private long epochs;

  /** A partition as one group reads it. */
  record Key(String topic, int partition, String group) {}

  Catalog(Path directory) {
    log =
        WriteAheadLog.open(
            directory,
            new LogOptions(false, 64 << 10, 1),
            (bytes, offset, length) -> replay(new String(bytes, offset, length, UTF_8)));
  }

  /** Throws an exception if the bus's directory was moved, deleted or replaced. */
  void verifyDirectory() {
    log.verifyDirectory();
  }

  private void replay(String record) {
    String[] fields = record.split(" ", -1);
    if (!fields[0].equals(VERSION)) {
      throw new MessagingException(
          "the catalog has version "
              + fields[0]
              + ", but this release of Ashlar reads only version "
              + VERSION
              + ": upgrade the application",
          null);
    }
    records++;
    if (fields[1].equals("topic")) {
      topics.put(fields[2], Integer.parseInt(fields[3]));
    } else if (fields[1].equals("epoch")) {
      addEpoch(
          fields[2],
          fields[3],
          Integer.parseInt(fields[4]),
          new Epoch(
              Integer.parseInt(fields[5]),
              Stream.of(fields[6].split(",", -1)).map(Long::valueOf).toList()));
    } else {
      commits.put(
          new Key(fields[2], Integer.parseInt(fields[3]), fields[4]),
          new Bookmark(Long.parseLong(fields[5]), Long.parseLong(fields[6])));
    }
  }

  Map<String, Integer> topics() {
    return locked(() -> Map.copyOf(topics));
  }

  /**
   * Begins a new epoch of a topic. Commits beyond the end of a partition are moved back, durably: a
   * power loss has taken their messages, and new ones will get the same offsets.
   */
  TopicHistory opened(String topic, List<Bookmark> ends) {
    return locked(() -> {
      if (!topics.containsKey(topic)) {
        writeTopic(topic, ends.size());
      }
      Map.copyOf(commits)
          .forEach((key, commit) -> {
            if (key.topic().equals(topic) && commit.offset() > ends.get(key.partition()).offset()) {
              writeCommit(key, ends.get(key.partition()));
            }
          });
      TopicHistory history = history(topic, UUID.randomUUID().toString());
      int index = history.epochs().size();
      int id = UUID.randomUUID().hashCode() & Integer.MAX_VALUE;
      addEpoch(
          topic,
          history.topicId(),
          index,
          new Epoch(id, ends.stream().map(Bookmark::offset).toList()));
      writeEpoch(topic, history, index);
      log.sync(log.written());
      return new TopicHistory(history.topicId(), List.copyOf(history.epochs()));
    });
  }

  Bookmark committed(Key key) {
    return locked(() -> commits.getOrDefault(key, Bookmark.START));
  }

  /** Returns whether the commit has changed. */
  boolean commit(Key key, Bookmark bookmark) {
    return locked(() -> {
      if (bookmark.equals(committed(key))) {
        return false;
      }
      writeCommit(key, bookmark);
      if (records > MIN_RECORDS_TO_COMPACT + 2L * (epochs + commits.size() + topics.size())) {
        compact();
      }
      return true;
    });
  }

  private void compact() {
    long first = log.roll();
    records = 0;
    Map.copyOf(topics).forEach(this::writeTopic);
    histories.forEach((topic, history) -> {
      for (int index = 0; index < history.epochs().size(); index++) {
        writeEpoch(topic, history, index);
      }
    });
    Map.copyOf(commits).forEach(this::writeCommit);
    log.sync(log.written());
    log.release(first);
  }

  private void writeTopic(String topic, int partitions) {
    write("topic " + topic + " " + partitions);
    topics.put(topic, partitions);
  }

  private TopicHistory history(String topic, String idIfNew) {
    return histories.computeIfAbsent(topic, absent -> new TopicHistory(idIfNew, new ArrayList<>()));
  }

  private void addEpoch(String topic, String topicId, int index, Epoch epoch) {
    List<Epoch> known = history(topic, topicId).epochs();
    if (index == known.size()) { // An interrupted compaction leaves records twice.
      known.add(epoch);
      epochs++;
    }
  }

  private void writeEpoch(String topic, TopicHistory history, int index) {
    Epoch epoch = history.epochs().get(index);
    String offsets =
        epoch.startOffsets().stream().map(String::valueOf).collect(Collectors.joining(","));
    write(
        "epoch "
            + topic
            + " "
            + history.topicId()
            + " "
            + index
            + " "
            + epoch.id()
            + " "
            + offsets);
  }

  private void writeCommit(Key key, Bookmark at) {
    write(
        "commit "
            + key.topic()
            + " "
            + key.partition()
            + " "
            + key.group()
            + " "
            + at.offset()
            + " "
            + at.position());
    commits.put(key, at);
  }

  private void write(String record) {
    log.append((VERSION + " " + record).getBytes(UTF_8));
    records++;
  }

  void close() {
    locked(() -> {
      log.close();
      return true;
    });
  }

  private <T> T locked(Supplier<T> work) {
    lock.lock();
    try {
      return work.get();
    } finally {
      lock.unlock();
    }
  }
}
