package io.ashlar.messaging.kafka;

import static java.util.Objects.requireNonNull;

import io.ashlar.messaging.Delivery;
import io.ashlar.messaging.MessagingException;
import io.ashlar.messaging.Position;
import io.ashlar.messaging.engine.Futures;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.concurrent.Waits;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;

/** Reads one partition from its oldest record to its current end, outside any consumer group. */
record PartitionReader(
    KafkaConsumer<byte[], byte[]> consumer, Topics topics, TopicPartition partition) {
  /** The longest time without progress. */
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private static final Duration POLL_TIME = Duration.ofMillis(200);

  void readInto(Consumer<List<Delivery>> reader) {
    String topic = partition.topic();
    String topicId =
        Futures.await(topics.requestId(topic), Waits.within(TIMEOUT), "read the id of " + topic);
    if (partition.partition() >= consumer.partitionsFor(topic, TIMEOUT).size()) {
      return; // The topic was created again with fewer partitions.
    }
    List<TopicPartition> only = List.of(partition);
    consumer.assign(only);
    consumer.seekToBeginning(only);
    long end = requireNonNull(consumer.endOffsets(only, TIMEOUT).get(partition));
    Deadline deadline = Waits.within(TIMEOUT);
    for (long offset = consumer.position(partition, TIMEOUT); offset < end; ) {
      reader.accept(
          consumer.poll(POLL_TIME).records(partition).stream()
              .map(record -> KafkaSubscription.delivery(record, after(record, topicId)))
              .toList());
      long reached = consumer.position(partition, TIMEOUT);
      if (reached > offset) {
        deadline = Waits.within(TIMEOUT);
      } else if (deadline.hasPassed()) {
        throw new MessagingException(
            "cannot read " + partition + ": the broker sends nothing at offset " + offset, null);
      }
      offset = reached;
    }
  }

  private static Position after(ConsumerRecord<?, ?> record, String topicId) {
    long next = record.offset() + 1;
    return new Position(topicId, record.leaderEpoch().orElse(-1), next, next);
  }
}
