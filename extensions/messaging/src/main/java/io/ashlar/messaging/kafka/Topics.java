package io.ashlar.messaging.kafka;

import static java.util.Objects.requireNonNull;

import io.ashlar.messaging.MessagingException;
import io.ashlar.messaging.engine.Futures;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.concurrent.Waits;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;

/** Creates and inspects topics through Kafka's admin client. Thread-safe. */
final class Topics {
  private static final Duration CREATE_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration LAG_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration LIMIT_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration LIMIT_LIFETIME = Duration.ofSeconds(10);

  private final LazyClient<Admin> admin;
  private final String bus;
  private final Map<String, Limit> limits = new ConcurrentHashMap<>();

  /** A topic's {@code max.message.bytes}, and the time at which to fetch it again. */
  private record Limit(AtomicInteger bytes, Deadline refresh) {}

  Topics(LazyClient<Admin> admin, String bus) {
    this.admin = admin;
    this.bus = bus;
  }

  void create(String topic, int partitions) {
    NewTopic wanted = new NewTopic(topic, Optional.of(partitions), Optional.empty());
    try {
      Futures.await(
          plain(admin.get().createTopics(List.of(wanted)).all()),
          Waits.within(CREATE_TIMEOUT),
          "create " + topic + " on " + bus);
    } catch (MessagingException e) {
      if (!(e.getCause() instanceof TopicExistsException)) {
        throw e;
      }
    }
  }

  /**
   * Returns the last known {@code max.message.bytes} of a topic; {@link Integer#MAX_VALUE} if it is
   * unknown.
   */
  int limit(String topic) {
    Limit known = limits.get(topic);
    if (known != null && !known.refresh().hasPassed()) {
      return known.bytes().get();
    }
    AtomicInteger bytes = known != null ? known.bytes() : new AtomicInteger(Integer.MAX_VALUE);
    limits.put(topic, new Limit(bytes, Waits.after(LIMIT_LIFETIME)));
    try {
      Future<Integer> reply = requestLimit(topic, bytes);
      if (known == null) {
        Futures.await(reply, Waits.within(LIMIT_TIMEOUT), "read the limit of " + topic);
      }
    } catch (MessagingException unknown) {
      // An outbox must accept messages while the broker is down or the topic does not exist yet.
    }
    return bytes.get();
  }

  private Future<Integer> requestLimit(String topic, AtomicInteger bytes) {
    ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    return plain(admin.get().describeConfigs(List.of(resource)).all())
        .thenApply(configs -> {
          String limit =
              requireNonNull(configs.get(resource))
                  .get(TopicConfig.MAX_MESSAGE_BYTES_CONFIG)
                  .value();
          bytes.set(Integer.parseInt(limit));
          return bytes.get();
        });
  }

  /** Requests the id that distinguishes a topic from a deleted one with the same name. */
  Future<String> requestId(String topic) {
    return plain(admin.get().describeTopics(List.of(topic)).allTopicNames())
        .thenApply(found -> requireNonNull(found.get(topic)).topicId().toString());
  }

  void forgetLimit(String topic) {
    limits.remove(topic);
  }

  long lag(String topic, String group) {
    Deadline deadline = Waits.within(LAG_TIMEOUT);
    String action = "read the lag of " + group + " in " + topic + " on " + bus;
    Admin client = admin.get();
    List<TopicPartition> partitions;
    try {
      partitions =
          Futures.await(
                  plain(client.describeTopics(List.of(topic)).allTopicNames()), deadline, action)
              .values()
              .stream()
              .flatMap(description -> description.partitions().stream())
              .map(partition -> new TopicPartition(topic, partition.partition()))
              .toList();
    } catch (MessagingException e) {
      if (e.getCause() instanceof UnknownTopicOrPartitionException) {
        return 0;
      }
      throw e;
    }
    Map<TopicPartition, OffsetAndMetadata> committed =
        Futures.await(
            plain(client.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata()),
            deadline,
            action);
    var first = Futures.await(offsets(client, partitions, OffsetSpec.earliest()), deadline, action);
    var end = Futures.await(offsets(client, partitions, OffsetSpec.latest()), deadline, action);
    long lag = 0;
    for (TopicPartition partition : partitions) {
      OffsetAndMetadata commit = committed.get(partition);
      long next =
          Math.max(
              requireNonNull(first.get(partition)).offset(), commit == null ? 0 : commit.offset());
      lag += Math.max(0, requireNonNull(end.get(partition)).offset() - next);
    }
    return lag;
  }

  private static Future<Map<TopicPartition, ListOffsetsResultInfo>> offsets(
      Admin client, List<TopicPartition> partitions, OffsetSpec spec) {
    return plain(
        client.listOffsets(partitions.stream().collect(Collectors.toMap(p -> p, p -> spec))).all());
  }

  /**
   * Returns a future for which a caller can wait without running other tasks. Kafka's own hides a
   * {@link CompletableFuture}, and waits with its {@code get}.
   */
  private static <T extends @Nullable Object> CompletableFuture<T> plain(KafkaFuture<T> future) {
    return future.toCompletionStage().toCompletableFuture();
  }
}
