package io.ashlar.messaging.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.ashlar.messaging.Bus;
import io.ashlar.messaging.Delivery;
import io.ashlar.messaging.Envelope;
import io.ashlar.messaging.InvalidMessageException;
import io.ashlar.messaging.MessagingException;
import io.ashlar.messaging.PositionStore;
import io.ashlar.messaging.Subscription;
import io.ashlar.messaging.engine.Checks;
import io.ashlar.messaging.engine.Failures;
import io.ashlar.messaging.engine.Futures;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.concurrent.Waits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Bus} on Apache Kafka. Thread-safe.
 *
 * <p>The producer is idempotent and waits for all in-sync replicas. Kafka's partitioner places the
 * records. A {@linkplain #openSession session} sends in Kafka transactions. Consumers read only
 * committed records and never commit offsets automatically. Clients are created at their first use,
 * so the application can start before the broker's name resolves.
 *
 * <p>Keys and header values are UTF-8; other bytes arrive as {@code hex:} and their digits. {@link
 * #send} may wait {@code max.block.ms} for a topic's metadata, whatever the deadline.
 */
public final class KafkaBus implements Bus {
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

  /** Bounds the time for which a relay that cannot reach the broker keeps its lease. */
  private static final Duration SESSION_SEND_TIMEOUT = Duration.ofSeconds(30);

  /**
   * The bytes that Kafka adds to a message that is alone in its batch, with an allowance for a few
   * dozen headers.
   */
  private static final int RECORD_OVERHEAD_BYTES = 512;

  private final String bootstrapServers;
  private final ClientSettings settings;
  private final int maxRequestBytes;
  private final Duration sendTimeout;
  private final LazyClient<Producer<byte[], byte[]>> producer;
  private final LazyClient<Admin> admin;
  private final Topics topics;
  private volatile boolean isClosed;

  KafkaBus(String bootstrapServers, ClientSettings settings) {
    this.bootstrapServers = bootstrapServers;
    this.settings = settings;
    ProducerConfig config = new ProducerConfig(settings.producer());
    maxRequestBytes = config.getInt(ProducerConfig.MAX_REQUEST_SIZE_CONFIG);
    sendTimeout = Duration.ofMillis(2L * config.getInt(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG));
    producer =
        new LazyClient<>(
            () -> new KafkaProducer<>(settings.producer()), client -> client.close(CLOSE_TIMEOUT));
    admin =
        new LazyClient<>(
            () -> Admin.create(settings.admin()), client -> client.close(Duration.ZERO));
    topics = new Topics(admin, toString());
  }

  /**
   * Returns a builder for a bus.
   *
   * @param bootstrapServers such as {@code kafka-1:9092,kafka-2:9092}
   * @return a builder
   */
  public static KafkaBusBuilder builder(String bootstrapServers) {
    return new KafkaBusBuilder(bootstrapServers);
  }

  @Override
  public void send(String topic, List<Envelope> envelopes) {
    check(topic);
    Waits.requireTimeLeft(toString());
    Producer<byte[], byte[]> client = producer.get();
    try {
      produce(client, topic, envelopes, Waits.within(sendTimeout));
    } catch (KafkaException e) {
      if (!(e instanceof ApiException || e instanceof InterruptException)) {
        producer.discard(client); // After a fatal error, a producer rejects every record.
      }
      throw sendFailure(topic, e);
    }
  }

  /**
   * {@inheritDoc}
   *
   * <p>The session is a producer whose {@code transactional.id} is {@code ashlar-} followed by the
   * writer id. Each send is one transaction. The next session aborts an unfinished transaction.
   */
  @Override
  public Session openSession(String topic, UUID writerId) {
    check(topic);
    Map<String, Object> properties = new HashMap<>(settings.producer());
    properties.put("transactional.id", "ashlar-" + writerId);
    // Keep batches within the topic's size limit. The producer splits a rejected batch by
    // batch.size, so with a larger value the new batches would be rejected again.
    int limit = topics.limit(topic);
    properties.computeIfPresent(
        "batch.size", (name, size) -> Math.min(limit, Integer.parseInt(size.toString().strip())));
    properties.computeIfPresent("client.id", (name, id) -> id + "-" + writerId);
    LazyClient<Producer<byte[], byte[]>> transactional =
        new LazyClient<>(
            () -> new KafkaProducer<>(properties), client -> client.close(Duration.ZERO));
    try {
      transactional.get().initTransactions();
    } catch (KafkaException e) {
      transactional.close();
      throw sendFailure(topic, e);
    }
    return new Session() {
      @Override
      public void send(List<Envelope> envelopes) {
        check(topic);
        Producer<byte[], byte[]> client = transactional.get();
        try {
          client.beginTransaction();
          produce(client, topic, envelopes, Waits.within(SESSION_SEND_TIMEOUT));
          client.commitTransaction();
        } catch (KafkaException | InvalidMessageException e) {
          RuntimeException failure =
              e instanceof KafkaException kafka ? sendFailure(topic, kafka) : e;
          if (failure instanceof InvalidMessageException rejection) {
            abort(client, rejection);
          }
          throw failure;
        }
      }

      @Override
      public void close() {
        transactional.close();
      }
    };
  }

  /**
   * Aborts the transaction. An open transaction would hold up all consumers of its partitions until
   * it times out.
   */
  private static void abort(Producer<byte[], byte[]> client, InvalidMessageException reason) {
    try {
      client.abortTransaction();
    } catch (KafkaException | IllegalStateException e) {
      reason.addSuppressed(e);
    }
  }

  private void produce(
      Producer<byte[], byte[]> client, String topic, List<Envelope> envelopes, Deadline deadline) {
    String action = "send to " + topic + " on " + this;
    try {
      List<Future<RecordMetadata>> replies = new ArrayList<>();
      for (Envelope envelope : envelopes) {
        Future<RecordMetadata> reply = client.send(record(topic, envelope));
        if (reply.isDone()) {
          // Fails early, because each later record would time out, too.
          Futures.await(reply, deadline, action);
        }
        replies.add(reply);
      }
      replies.forEach(reply -> Futures.await(reply, deadline, action));
    } catch (MessagingException e) {
      throw e.getCause() instanceof KafkaException cause ? sendFailure(topic, cause) : e;
    }
  }

  private RuntimeException sendFailure(String topic, KafkaException failure) {
    String action = "send to " + topic + " on " + this;
    if (failure instanceof InterruptException) {
      return Waits.interrupted(action, failure);
    }
    String message = "cannot " + action + ": " + Failures.describe(failure);
    if (Failures.causes(failure)
        .anyMatch(cause ->
            cause instanceof RecordTooLargeException || cause instanceof InvalidRecordException)) {
      topics.forgetLimit(topic);
      return new InvalidMessageException(message, failure);
    }
    return new MessagingException(message, failure);
  }

  private static ProducerRecord<byte[], byte[]> record(String topic, Envelope envelope) {
    String key = envelope.key();
    ProducerRecord<byte[], byte[]> record =
        new ProducerRecord<>(
            topic,
            key == null ? null : key.getBytes(UTF_8),
            envelope.isTombstone() ? null : envelope.payload());

    envelope.headers().forEach((name, value) -> record.headers().add(name, value.getBytes(UTF_8)));
    return record;
  }

  /**
   * {@inheritDoc}
   *
   * <p>It is the lower of the producer's {@code max.request.size} and the topic's {@code
   * max.message.bytes}. The first call for a topic waits up to 2 seconds for the latter.
   */
  @Override
  public int maxMessageBytes(String topic) {
    check(topic);
    return Math.min(maxRequestBytes, topics.limit(topic)) - RECORD_OVERHEAD_BYTES;
  }

  @Override
  public void createTopic(String topic, int partitions) {
    check(topic);
    topics.create(topic, Checks.range("partitions", partitions, 1, Checks.MAX_PARTITIONS));
  }

  @Override
  public Subscription subscribe(String topic, String group) {
    return join(topic, group, null);
  }

  @Override
  public Subscription subscribe(String topic, String group, PositionStore store) {
    return join(topic, group, requireNonNull(store, "store"));
  }

  private Subscription join(String topic, String group, @Nullable PositionStore store) {
    check(topic);
    Map<String, Object> properties = new HashMap<>(settings.consumer());
    properties.put("group.id", Checks.name("group", group));
    try {
      return new KafkaSubscription(new KafkaConsumer<>(properties), topics, topic, group, store);
    } catch (KafkaException e) {
      throw new MessagingException(
          "cannot subscribe to " + topic + " on " + this + ": " + Failures.describe(e), e);
    }
  }

  @Override
  public void read(String topic, int partition, Consumer<List<Delivery>> reader) {
    check(topic);
    Map<String, Object> properties = new HashMap<>(settings.consumer());
    properties.remove("group.id");
    properties.put("auto.offset.reset", "earliest"); // Retention may overtake the reader.
    try (KafkaConsumer<byte[], byte[]> consumer = new KafkaConsumer<>(properties)) {
      new PartitionReader(consumer, topics, new TopicPartition(topic, partition)).readInto(reader);
    } catch (InterruptException e) {
      throw Waits.interrupted("read " + topic, e);
    } catch (KafkaException e) {
      throw new MessagingException(
          "cannot read " + topic + " on " + this + ": " + Failures.describe(e), e);
    }
  }

  @Override
  public long lag(String topic, String group) {
    check(topic);
    return topics.lag(topic, Checks.name("group", group));
  }

  private void check(String topic) {
    Checks.open(isClosed, this);
    Checks.name("topic", topic);
  }

  @Override
  public void close() {
    isClosed = true;
    producer.close();
    admin.close();
  }

  @Override
  public String toString() {
    return "KafkaBus[" + bootstrapServers + "]";
  }
}
