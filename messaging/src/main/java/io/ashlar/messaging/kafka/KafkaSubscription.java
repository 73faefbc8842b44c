package io.ashlar.messaging.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.messaging.Delivery;
import io.ashlar.messaging.Envelope;
import io.ashlar.messaging.MessagingException;
import io.ashlar.messaging.Subscription;
import io.ashlar.messaging.engine.Checks;
import io.ashlar.resilience.concurrent.Waits;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.InvalidOffsetException;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A subscription on a consumer of Kafka. */
final class KafkaSubscription implements Subscription {
  private static final Logger LOG = LoggerFactory.getLogger(KafkaBus.class);
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);
  private static final char REPLACEMENT = 0xfffd;

  private final KafkaConsumer<byte[], byte[]> consumer;
  private final String name;
  private boolean isClosed;

  /** For {@link #toString}, which other threads call. */
  private volatile Set<TopicPartition> assignment = Set.of();

  KafkaSubscription(KafkaConsumer<byte[], byte[]> consumer, String topic, String group) {
    this.consumer = consumer;
    this.name = group + "/" + topic;
    consumer.subscribe(List.of(topic));
  }

  @Override
  public List<Delivery> poll(Duration maxWait) {
    Checks.open(isClosed, name);
    List<Delivery> deliveries = new ArrayList<>();
    try {
      Duration wait = Duration.ofNanos(Math.max(0, Waits.within(maxWait).leftNanos()));
      consumer.poll(wait).forEach(record -> deliveries.add(delivery(record)));
    } catch (InvalidOffsetException e) {
      if (e instanceof OffsetOutOfRangeException) {
        LOG.atWarn()
            .addKeyValue("name", name)
            .addKeyValue("cause", e.getMessage())
            .log(
                "{} continues with the oldest records, because retention or truncation has deleted"
                    + " its position: {}",
                name,
                e.getMessage());
      }
      consumer.seekToBeginning(e.partitions());
    } catch (InterruptException e) {
      throw Waits.interrupted("receive from " + name, e);
    } catch (KafkaException e) {
      throw new MessagingException("cannot receive from " + name + ": " + e, e);
    }
    assignment = consumer.assignment();
    return deliveries;
  }

  private static Delivery delivery(ConsumerRecord<byte[], byte[]> record) {
    Map<String, String> headers = new HashMap<>();
    for (Header header : record.headers()) {
      headers.put(header.key(), string(orEmpty(header.value())));
    }
    String key = record.key() == null ? null : string(record.key());
    return new Delivery(
        record.partition(),
        record.offset(),
        Instant.ofEpochMilli(record.timestamp()),
        new Envelope(key, headers, orEmpty(record.value())));
  }

  /** Decoding replaces invalid bytes, which would make different binary ids equal. */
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
    consumer.commitAsync((offsets, failure) -> {
      if (failure != null) {
        LOG.atInfo()
            .addKeyValue("name", name)
            .addKeyValue("cause", failure.toString())
            .log("{} could not commit, so it may get messages again: {}", name, failure.toString());
      }
    });
  }

  @Override
  @SuppressWarnings("deprecation") // Its successor does not exist in kafka-clients 3.9.
  public void close() {
    isClosed = true;
    try {
      consumer.close(CLOSE_TIMEOUT);
    } catch (KafkaException e) {
      LOG.atWarn().addKeyValue("name", name).setCause(e).log("{} could not leave its group", name);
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
