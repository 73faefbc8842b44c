package io.ashlar.benchmarks.suites.messaging;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.benchmarks.harness.fork.TemporaryFolder;
import io.ashlar.messaging.Bus;
import io.ashlar.messaging.Envelope;
import io.ashlar.messaging.Subscription;
import io.ashlar.messaging.log.LogBus;
import io.ashlar.storage.log.Durability;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** One thread sends keyed messages to 4 partitions, and another receives and commits them. */
public abstract class Streaming implements Workload {
  private static final int BATCH = 100;

  /** Keeps the sender from running ahead, and still lets Kafka fill its batches. */
  private static final int MAX_IN_FLIGHT = 50_000;

  final String topic = "stream-" + UUID.randomUUID();
  final byte[] payload = PAYLOAD.getBytes(UTF_8);
  final List<String> keys = IntStream.range(0, BATCH).mapToObj(i -> "order-" + i).toList();

  final Map<String, Double> measure(Runnable sendBatch, Callable<Integer> receive)
      throws Exception {
    Progress sent = new Progress();
    Progress received = new Progress();
    Semaphore permits = new Semaphore(MAX_IN_FLIGHT);
    Crew sender =
        new Crew(
            1,
            () -> {
              permits.acquire(BATCH);
              sendBatch.run();
              sent.add(BATCH);
              return true;
            });
    Crew receiver =
        new Crew(
            1,
            () -> {
              int count = receive.call();
              permits.release(count);
              received.add(count);
              return true;
            });
    Map<String, Double> rate = received.rateIn(Duration.ofSeconds(4), Duration.ofSeconds(2));
    sender.stop();
    received.await(sent.count());
    receiver.stop();
    return rate;
  }

  /** The embedded bus, in calls of 100 messages. */
  public static final class OnLogBus extends Streaming {
    @Override
    public Map<String, Double> run() throws Exception {
      try (TemporaryFolder folder = TemporaryFolder.create();
          Bus bus = LogBus.builder(folder.path()).durability(Durability.OS_BUFFERED).build();
          Subscription subscription = bus.subscribe(topic, topic)) {
        return measure(
            () ->
                bus.send(
                    topic, keys.stream().map(key -> new Envelope(key, Map.of(), payload)).toList()),
            () -> {
              int count = subscription.poll(Duration.ofMillis(100)).size();
              subscription.commit();
              return count;
            });
      }
    }
  }

  /** Kafka's own clients with their defaults: asynchronous sends, and a commit every 5 seconds. */
  public static final class OnKafka extends Streaming {
    @Override
    public Map<String, Double> run() throws Exception {
      Map<String, Object> servers = KafkaClients.settings();
      try (var producer =
              new KafkaProducer<>(servers, new StringSerializer(), new ByteArraySerializer());
          var consumer = KafkaClients.subscribe(topic, Map.of());
          Admin admin = Admin.create(servers)) {
        Map<String, Double> rate =
            measure(
                () ->
                    keys.forEach(key -> {
                      var unused = producer.send(new ProducerRecord<>(topic, key, payload));
                    }),
                () -> consumer.poll(Duration.ofMillis(100)).count());
        admin.deleteTopics(List.of(topic)).all().get(); // before its pages are written to the disk
        return rate;
      }
    }
  }
}
