package io.ashlar.messaging.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.ashlar.messaging.Delivery;
import io.ashlar.messaging.Envelope;
import io.ashlar.messaging.MessagingException;
import io.ashlar.messaging.Position;
import io.ashlar.messaging.PositionStore;
import io.ashlar.messaging.Subscription;
import io.ashlar.messaging.engine.Checks;
import io.ashlar.messaging.engine.Futures;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.concurrent.Waits;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A subscription on a Kafka consumer.
 *
 * <p>An assigned partition is paused until the next poll has loaded its position. The position
 * includes the leader epoch, so the consumer asks the leader where that epoch ended, and detects a
 * truncated log even if it has grown again (KIP-320).
 */
final class KafkaSubscription implements Subscription {
  private static final Logger LOG = LoggerFactory.getLogger(KafkaBus.class);
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration TOPIC_ID_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration TOPIC_ID_INTERVAL = Duration.ofSeconds(5);

  /**
   * The metadata of a commit that is made only to report the lag. Such an offset may be ahead of
   * the position store, which holds the true position.
   */
  private static final String LAG_ONLY = "ashlar-lag-only";

  private static final int NO_EPOCH = -1;
  private static final String RECREATED = "the topic was deleted and created again";

  /** The character that a decoder substitutes for bytes that are not UTF-8. */
  private static final char REPLACEMENT = 0xfffd;

  private final KafkaConsumer<byte[], byte[]> consumer;
  private final String name;
  private final Topics topics;
  private final String topic;

  /** Null if the group relies on the offsets that it commits to the broker. */
  private final @Nullable PositionStore store;

  // An assigned partition is waiting for its position, is being read, or else is stopped.
  private final Set<TopicPartition> unpositioned = new HashSet<>();
  private final Map<Integer, Position> positions = new HashMap<>();

  private final List<OffsetOutOfRangeException> lostPositions = new ArrayList<>();
  private Map<Integer, Position> committed = Map.of();
  private @Nullable Future<String> topicIdRequest;
  private Deadline nextTopicIdRequest = Waits.after(TOPIC_ID_INTERVAL);
  private boolean isClosed;

  /** For {@link #toString}, which other threads call. */
  private volatile Set<TopicPartition> assignment = Set.of();

  KafkaSubscription(
      KafkaConsumer<byte[], byte[]> consumer,
      Topics topics,
      String topic,
      String group,
      @Nullable PositionStore store) {
    this.consumer = consumer;
    this.name = group + "/" + topic;
    this.topics = topics;
    this.topic = topic;
    this.store = store;
    consumer.subscribe(List.of(topic), new AssignmentListener());
  }

  private final class AssignmentListener implements ConsumerRebalanceListener {
    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
      partitions.forEach(KafkaSubscription.this::pause);
      unpositioned.addAll(partitions);
      committed = Map.of();
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
      partitions.forEach(partition -> positions.remove(partition.partition()));
      unpositioned.removeAll(partitions);
    }
  }

  @Override
  public List<Delivery> poll(Duration maxWait) {
    Checks.open(isClosed, name);
    List<Delivery> deliveries = new ArrayList<>();
    try {
      reportLostPositions();
      checkTopicId();
      loadPositions();
      assignment = consumer.assignment();
      Duration wait = Duration.ofNanos(Math.max(0, Waits.within(maxWait).leftNanos()));
      ConsumerRecords<byte[], byte[]> records = consumer.poll(wait);
      positions.replaceAll(
          (partition, before) -> collect(partition(partition), before, records, deliveries));
    } catch (OffsetOutOfRangeException e) {
      lostPositions.add(e);
    } catch (InterruptException e) {
      throw Waits.interrupted("receive from " + name, e);
    } catch (KafkaException e) {
      throw new MessagingException("cannot receive from " + name + ": " + e, e);
    }
    return deliveries;
  }

  private void reportLostPositions() {
    for (OffsetOutOfRangeException lost : lostPositions) {
      String reason = "retention or truncation has deleted the position: " + lost.getMessage();
      lost.partitions().stream()
          .filter(partition -> positions.containsKey(partition.partition()))
          .forEach(partition -> positionLost(partition, reason));
    }
    lostPositions.clear();
  }

  private void loadPositions() {
    if (unpositioned.isEmpty()) {
      return;
    }
    topicIdRequest = null; // Its response could be older than this one.
    String topicId = awaitTopicId(topics.requestId(topic));
    Set<TopicPartition> partitions = Set.copyOf(unpositioned);
    Map<TopicPartition, Long> firstOffsets = consumer.beginningOffsets(partitions);
    Map<TopicPartition, Long> initialOffsets = new HashMap<>(firstOffsets);
    // If an ordinary Kafka consumer has served this group until now, continue at its offsets.
    consumer
        .committed(partitions)
        .forEach((partition, commit) -> {
          if (commit != null && (store == null || !commit.metadata().equals(LAG_ONLY))) {
            initialOffsets.put(partition, commit.offset());
          }
        });
    for (TopicPartition partition : partitions) {
      Position initial = positionAt(topicId, requireNonNull(initialOffsets.get(partition)));
      Position oldest = positionAt(topicId, requireNonNull(firstOffsets.get(partition)));
      Optional<Position> stored =
          store == null ? Optional.of(initial) : store.load(partition.partition(), initial);
      stored.ifPresent(position -> continueAt(partition, position, oldest));
      unpositioned.remove(partition);
    }
  }

  private void continueAt(TopicPartition partition, Position stored, Position oldest) {
    if (stored.equals(Position.OLDEST)) {
      seek(partition, oldest);
    } else if (!stored.topicId().equals(oldest.topicId())) {
      positionLost(partition, RECREATED);
    } else if (stored.scannedOffset() < oldest.offset()) {
      positionLost(
          partition,
          "retention has deleted the unread offsets "
              + stored.scannedOffset()
              + " to "
              + (oldest.offset() - 1));
    } else {
      seek(partition, stored.offset() < oldest.offset() ? oldest : stored);
    }
  }

  private void seek(TopicPartition partition, Position position) {
    Optional<Integer> epoch = Optional.of(position.epoch()).filter(known -> known != NO_EPOCH);
    consumer.seek(partition, new OffsetAndMetadata(position.offset(), epoch, ""));
    consumer.resume(List.of(partition));
    positions.put(partition.partition(), position);
  }

  private void pause(TopicPartition partition) {
    positions.remove(partition.partition());
    consumer.pause(List.of(partition));
    consumer.seek(partition, 0); // The consumer requires a position even while it is paused.
  }

  private void positionLost(TopicPartition partition, String reason) {
    if (store != null) {
      pause(partition);
      store.stop(partition.partition(), reason);
      return;
    }
    LOG.warn("{} continues with the oldest records, because {}", name, reason);
    long first = requireNonNull(consumer.beginningOffsets(List.of(partition)).get(partition));
    seek(partition, positionAt(awaitTopicId(topics.requestId(topic)), first));
  }

  /** Detects a recreated topic, in which Kafka's consumer would silently keep its old offsets. */
  private void checkTopicId() {
    Future<String> request = topicIdRequest;
    if (request == null) {
      if (nextTopicIdRequest.hasPassed()) {
        nextTopicIdRequest = Waits.after(TOPIC_ID_INTERVAL);
        topicIdRequest = topics.requestId(topic);
      }
    } else if (request.isDone()) {
      topicIdRequest = null;
      String topicId;
      try {
        topicId = awaitTopicId(request);
      } catch (MessagingException unavailable) {
        return; // The broker is down or the topic is absent, so nothing is being read either.
      }
      Map.copyOf(positions)
          .forEach((partition, position) -> {
            if (!position.topicId().equals(topicId)) {
              positionLost(partition(partition), RECREATED);
            }
          });
    }
  }

  private String awaitTopicId(Future<String> request) {
    return Futures.await(request, Waits.within(TOPIC_ID_TIMEOUT), "read the id of " + topic);
  }

  /** Adds a partition's records to the deliveries, and returns the position after them. */
  private Position collect(
      TopicPartition partition,
      Position before,
      ConsumerRecords<byte[], byte[]> polled,
      List<Delivery> deliveries) {
    long scanned = scannedOffset(partition);
    Position next =
        new Position(
            before.topicId(),
            before.epoch(),
            before.offset(),
            Math.max(before.scannedOffset(), scanned));
    List<ConsumerRecord<byte[], byte[]>> records = polled.records(partition);
    int remaining = records.size();
    for (ConsumerRecord<byte[], byte[]> record : records) {
      remaining--;
      long offset = record.offset() + 1;
      next =
          new Position(
              before.topicId(),
              record.leaderEpoch().orElse(NO_EPOCH),
              offset,
              remaining == 0 ? Math.max(offset, scanned) : offset);
      deliveries.add(delivery(record, next));
    }
    return next;
  }

  /** Returns the consumer's offset, or 0 while it is being validated after a leader change. */
  private long scannedOffset(TopicPartition partition) {
    try {
      return consumer.position(partition, Duration.ZERO);
    } catch (org.apache.kafka.common.errors.TimeoutException e) {
      return 0;
    } catch (OffsetOutOfRangeException e) {
      // The next poll reports it, so that the records of this poll are not dropped.
      lostPositions.add(e);
      return 0;
    }
  }

  private static Position positionAt(String topicId, long offset) {
    return new Position(topicId, NO_EPOCH, offset, offset);
  }

  private TopicPartition partition(int number) {
    return new TopicPartition(topic, number);
  }

  @Override
  public Map<Integer, Position> positions() {
    return Map.copyOf(positions);
  }

  @Override
  public void reload(int partition) {
    TopicPartition reloaded = partition(partition);
    if (consumer.assignment().contains(reloaded)) {
      pause(reloaded);
      unpositioned.add(reloaded);
    }
  }

  static Delivery delivery(ConsumerRecord<byte[], byte[]> record, Position next) {
    Map<String, String> headers = new HashMap<>();
    for (Header header : record.headers()) {
      headers.put(header.key(), string(orEmpty(header.value())));
    }
    String key = record.key() == null ? null : string(record.key());
    return new Delivery(
        record.partition(),
        record.offset(),
        Instant.ofEpochMilli(record.timestamp()),
        new Envelope(key, headers, record.value()),
        next);
  }

  /** Returns text as it is and other bytes in hex, so that different binary ids stay different. */
  private static String string(byte[] bytes) {
    String decoded = new String(bytes, UTF_8);
    boolean isText =
        decoded.indexOf(REPLACEMENT) < 0 || Arrays.equals(decoded.getBytes(UTF_8), bytes);
    return isText ? decoded : "hex:" + HexFormat.of().formatHex(bytes);
  }

  private static byte[] orEmpty(byte @Nullable [] bytes) {
    return bytes == null ? new byte[0] : bytes;
  }

  @Override
  public void commit() {
    Checks.open(isClosed, name);
    if (positions.equals(committed)) {
      return;
    }
    committed = positions();
    Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
    positions.forEach((partition, position) ->
        offsets.put(
            partition(partition),
            new OffsetAndMetadata(position.scannedOffset(), store == null ? "" : LAG_ONLY)));
    consumer.commitAsync(
        offsets,
        (attempted, failure) -> {
          if (failure != null) {
            committed = Map.of();
            LOG.debug("{} could not commit its offsets: {}", name, failure.toString());
          }
        });
  }

  @Override
  public void close() {
    isClosed = true;
    try {
      consumer.close(CloseOptions.timeout(CLOSE_TIMEOUT));
    } catch (KafkaException e) {
      LOG.warn("{} could not leave its group", name, e);
    }
  }

  @Override
  public String toString() {
    List<Integer> partitions = assignment.stream().map(TopicPartition::partition).sorted().toList();
    return partitions.isEmpty()
        ? name
            + " has no partitions: the broker is unreachable, the topic does not exist, or the"
            + " group is rebalancing or has more members than partitions"
        : name + " has the partitions " + partitions;
  }
}
