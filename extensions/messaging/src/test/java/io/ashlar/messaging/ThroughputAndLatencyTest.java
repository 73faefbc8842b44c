package io.ashlar.messaging;

import static io.ashlar.testkit.Eventually.eventually;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.messaging.engine.Sql;
import io.ashlar.messaging.inbox.Inbox;
import io.ashlar.messaging.inbox.Message;
import io.ashlar.messaging.kafka.KafkaBus;
import io.ashlar.messaging.outbox.Outbox;
import io.ashlar.testkit.kafka.KafkaServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A load test of the whole path: the outbox, one Kafka broker and the inbox. Each message has one
 * durable transaction in the producer and one in the consumer, both in the same PostgreSQL server.
 * The test prints its measurements, and asserts only that every message takes effect once.
 */
@Tag("long")
class ThroughputAndLatencyTest {
  private static final int THREADS = 4;
  private static final int CUSTOMERS = 100;
  private static final int BURST_SIZE = 5_000;
  private static final int STEADY_RATE = 200;
  private static final int STEADY_SECONDS = 10;

  record Order(int id, long dueNanos) {}

  @RegisterExtension final Fixture test = new Fixture();
  private final String topic = Fixture.unique("orders");
  private final KafkaBus bus =
      test.own(KafkaBus.builder(KafkaServer.shared().bootstrapServers()).build());
  private final Outbox outbox =
      test.own(Outbox.builder(test.database(), bus, "shop").serializer(Fixture.JSON).build());
  private final ScheduledExecutorService producers = Executors.newScheduledThreadPool(THREADS);
  private final Map<Integer, Duration> latencyByOrder = new ConcurrentHashMap<>();
  private int sent;

  @Test
  void everyMessageTakesEffectOnceUnderLoad() throws Exception {
    test.<AutoCloseable>own(producers::shutdownNow);
    bus.createTopic(topic, THREADS);
    test.own(
        Inbox.builder(test.database(), bus, topic, "billing")
            .serializer(Fixture.JSON)
            .concurrency(THREADS)
            .build(Order.class, this::bill));

    // The first burst warms up the JVMs, and gives the consumers time to share the partitions.
    deliver(BURST_SIZE, Duration.ZERO);
    List<Duration> burst = deliver(BURST_SIZE, Duration.ZERO);
    List<Duration> steady =
        deliver(STEADY_RATE * STEADY_SECONDS, Duration.ofSeconds(1).dividedBy(STEADY_RATE));

    // All orders of a burst are due at once, so the longest latency is the time for all of them.
    long throughput = BURST_SIZE * 1000L / percentile(burst, 100).toMillis();
    report("a burst of " + BURST_SIZE + ", handled at " + throughput + " per second", burst);
    report("a steady " + STEADY_RATE + " per second", steady);
    assertThat(test.effects()).hasSize(sent).doesNotHaveDuplicates();
  }

  /**
   * Sends orders on a fixed schedule, and returns their sorted latencies. A latency begins when the
   * order is due rather than when it is sent, so a producer that falls behind cannot hide a delay.
   */
  private List<Duration> deliver(int orders, Duration interval) throws Exception {
    latencyByOrder.clear();
    List<Future<UUID>> sends = new ArrayList<>();
    long start = System.nanoTime();
    for (int i = 0; i < orders; i++) {
      Order order = new Order(sent++, start + i * interval.toNanos());
      long delay = order.dueNanos() - System.nanoTime();
      sends.add(producers.schedule(() -> send(order), delay, NANOSECONDS));
    }
    for (Future<UUID> send : sends) {
      send.get();
    }
    // Wait in memory first, because polling the database would add to the measured load.
    eventually(() -> assertThat(latencyByOrder.size()).as("handled orders").isEqualTo(orders));
    eventually(() -> assertThat(test.number("SELECT count(*) FROM effects")).isEqualTo(sent));
    return latencyByOrder.values().stream().sorted().toList();
  }

  private UUID send(Order order) {
    String customer = "customer-" + order.id() % CUSTOMERS;
    return test.transaction(connection -> outbox.send(connection, topic, customer, order));
  }

  /** Ends the order's latency, which therefore does not include the commit of this handler. */
  private void bill(Connection connection, Message<Order> message) throws SQLException {
    Order order = message.payload();
    Sql.update(connection, "INSERT INTO effects (value) VALUES (?)", "invoice-" + order.id());
    latencyByOrder.put(order.id(), Duration.ofNanos(System.nanoTime() - order.dueNanos()));
  }

  private static void report(String load, List<Duration> sortedLatencies) {
    System.out.printf(
        Locale.ROOT,
        "%s: p50 %d ms, p99 %d ms%n",
        load,
        percentile(sortedLatencies, 50).toMillis(),
        percentile(sortedLatencies, 99).toMillis());
  }

  private static Duration percentile(List<Duration> sortedLatencies, int percent) {
    return sortedLatencies.get((sortedLatencies.size() - 1) * percent / 100);
  }
}
