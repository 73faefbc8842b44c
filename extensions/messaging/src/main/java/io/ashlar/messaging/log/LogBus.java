package io.ashlar.messaging.log;

import static java.util.Objects.requireNonNull;

import io.ashlar.messaging.Bus;
import io.ashlar.messaging.Envelope;
import io.ashlar.messaging.MessagingException;
import io.ashlar.messaging.PositionStore;
import io.ashlar.messaging.Subscription;
import io.ashlar.messaging.engine.Checks;
import io.ashlar.messaging.engine.Loop;
import io.ashlar.messaging.format.Partitioner;
import io.ashlar.resilience.concurrent.Waits;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.log.file.StoreKind;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * A {@link Bus} inside one process, on write-ahead logs in a directory. Thread-safe.
 *
 * <p>It has Kafka's model without the network. Each partition is an append-only log. Reading does
 * not remove a message: a group only stores its offset, so another group costs a few bytes.
 * Messages are deleted by age or size, a segment at a time, whether or not every group has read
 * them.
 *
 * <p>Unlike Kafka it has no replicas, and only one process can open the directory. An application
 * with several instances needs a broker; its outboxes and inboxes stay the same.
 *
 * <p>A topic is created at its first use. A partition moves to another member of a group when its
 * owner next polls or closes. There is no session timeout, because all members are in the same
 * process as the bus.
 */
public final class LogBus implements Bus {
  private static final Duration RETENTION_INTERVAL = Duration.ofMinutes(1);

  private final Path directory;
  private final LogSettings settings;
  private final Catalog catalog;
  private final Loop cleaner;

  /** Held while a topic is created or the bus is closed. */
  private final ReentrantLock lock = new ReentrantLock();

  private final Map<String, Topic> topics = new ConcurrentHashMap<>();
  private final Map<UUID, WriterFence> fences = new ConcurrentHashMap<>();
  private volatile boolean isClosed;

  private LogBus(Path directory, LogSettings settings) {
    this.directory = directory;
    this.settings = settings;
    this.catalog = new Catalog(directory.resolve("catalog"));
    this.cleaner = new Loop("retention of " + directory, this::applyRetention);
  }

  /**
   * Opens or creates a bus with the default options.
   *
   * @param directory the bus's own directory
   * @return the bus, which the caller closes
   * @throws MessagingException if the directory is in use, incomplete or corrupt
   */
  public static LogBus open(Path directory) {
    return builder(directory).build();
  }

  /**
   * Returns a builder for a bus.
   *
   * @param directory the bus's own directory
   * @return a builder
   */
  public static LogBusBuilder builder(Path directory) {
    return new LogBusBuilder(directory);
  }

  static LogBus open(Path directory, LogSettings settings) {
    return onDisk(
        "open " + directory,
        () -> {
          StoreKind.BUS.requireNoOtherIn(directory);
          LogBus bus = new LogBus(directory, settings);
          try {
            bus.recover();
          } catch (Throwable e) {
            bus.close();
            throw e;
          }
          bus.cleaner.start();
          return bus;
        });
  }

  private void recover() {
    catalog
        .topics()
        .forEach((name, partitions) -> {
          for (int i = 0; i < partitions; i++) {
            Path folder = folder(name).resolve(Integer.toString(i));
            if (!Files.isDirectory(folder)) {
              throw new MessagingException(
                  folder + " is missing: restore it, or create it empty to accept the loss", null);
            }
          }
          topics.put(name, new Topic(name, partitions, folder(name), settings, catalog));
        });
  }

  /** A crash during the creation of a topic leaves empty partitions, but never messages. */
  private void requireNoMessagesIn(Path folder) {
    for (int i = 0; Files.isDirectory(folder.resolve(Integer.toString(i))); i++) {
      Partition leftover = new Partition(folder.resolve(Integer.toString(i)), settings);
      long end = leftover.highWatermark();
      leftover.close();
      if (end > 0) {
        throw new MessagingException(
            folder
                + " has messages, but the catalog does not know this topic: restore the catalog,"
                + " or delete the folder to accept the loss",
            null);
      }
    }
  }

  private Path folder(String topic) {
    return directory.resolve("topics").resolve(topic);
  }

  @Override
  public void createTopic(String topic, int partitions) {
    topic(topic, Checks.range("partitions", partitions, 1, Partitioner.MAX_PARTITIONS));
  }

  private Topic topic(String name, int partitions) {
    Checks.open(isClosed, this);
    Topic topic = topics.get(requireNonNull(name, "topic"));
    return topic != null
        ? topic
        : onDisk("create the topic " + name, () -> create(name, partitions));
  }

  private Topic create(String name, int partitions) {
    Path folder = folder(Checks.name("topic", name));
    lock.lock();
    try {
      Checks.open(isClosed, this);
      Topic topic = topics.get(name);
      if (topic == null) {
        catalog.verifyDirectory();
        requireNoMessagesIn(folder);
        topic = new Topic(name, partitions, folder, settings, catalog);
        topics.put(name, topic);
      }
      return topic;
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void send(String topic, List<Envelope> envelopes) {
    Waits.requireTimeLeft("LogBus");
    Topic target = topic(topic, settings.partitions());
    onDisk("send to " + topic, () -> target.append(envelopes, maxMessageBytes(topic)));
  }

  @Override
  public Subscription subscribe(String topic, String group) {
    return topic(topic, settings.partitions()).subscribe(Checks.name("group", group), null);
  }

  @Override
  public Subscription subscribe(String topic, String group, PositionStore store) {
    return topic(topic, settings.partitions())
        .subscribe(Checks.name("group", group), requireNonNull(store, "store"));
  }

  @Override
  public Session openSession(String topic, UUID writerId) {
    return fences
        .computeIfAbsent(writerId, absent -> new WriterFence())
        .open(envelopes -> send(topic, envelopes));
  }

  @Override
  public long lag(String topic, String group) {
    Checks.open(isClosed, this);
    Topic found = topics.get(topic);
    return found == null ? 0 : found.lag(group);
  }

  private long applyRetention() {
    topics.values().forEach(Topic::applyRetention);
    return Collections.min(List.of(RETENTION_INTERVAL, settings.retention())).toNanos();
  }

  static <T> T onDisk(String action, Supplier<T> work) {
    try {
      return work.get();
    } catch (StorageException e) {
      throw new MessagingException("cannot " + action + ": " + e.getMessage(), e);
    }
  }

  @Override
  public void close() {
    lock.lock();
    try {
      isClosed = true;
      Loop.stop(List.of(cleaner), Duration.ofSeconds(10));
      topics.values().forEach(Topic::close);
      catalog.close();
    } finally {
      lock.unlock();
    }
  }

  @Override
  public String toString() {
    return "LogBus[" + directory + "]";
  }
}
