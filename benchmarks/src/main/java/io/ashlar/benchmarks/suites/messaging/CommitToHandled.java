package io.ashlar.benchmarks.suites.messaging;

import com.zaxxer.hikari.HikariDataSource;
import io.ashlar.benchmarks.harness.loop.OpenLoop;
import io.ashlar.messaging.Bus;
import io.ashlar.messaging.inbox.Inbox;
import io.ashlar.messaging.outbox.Outbox;
import io.ashlar.messaging.schema.Schema;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import javax.sql.DataSource;
import org.HdrHistogram.Histogram;

/**
 * The latency of outbox, Kafka and inbox in an open loop: from the time at which a writer's
 * transaction should begin until the handler's transaction has committed.
 */
public final class CommitToHandled implements Workload {
  private static final int WARM_UP = 12_000;
  private static final int WARM_UP_RATE = 500;
  private static final int MEASURED = 1_000;
  private static final int RATE_PER_SECOND = 200;
  private static final String DUE = "due-nanos";

  private final String topic = "latency-" + UUID.randomUUID();
  private final Progress handled = new Progress();

  private final ThreadLocal<List<Long>> uncommitted = ThreadLocal.withInitial(ArrayList::new);

  /** Written by the inbox's thread, and published by the progress. */
  private final Histogram latencies = new Histogram(3);

  @Override
  public Map<String, Double> run() throws Exception {
    try (HikariDataSource pool = Tables.create();
        Bus bus = KafkaClients.busWith(topic)) {
      Schema.install(pool);
      Inbox inbox =
          Inbox.builder(observed(DataSource.class, pool), bus, topic, topic)
              .build(
                  String.class,
                  (connection, message) ->
                      uncommitted.get().add(Long.valueOf(message.headers().get(DUE))));
      try (Outbox outbox = Outbox.builder(pool, bus).build()) {
        write(pool, outbox, WARM_UP, WARM_UP_RATE);
        latencies.reset();
        write(pool, outbox, MEASURED, RATE_PER_SECOND);
      } finally {
        inbox.close();
      }
    }
    return Map.of(
        "p50",
        latencies.getValueAtPercentile(50) / 1e6,
        "p99",
        latencies.getValueAtPercentile(99) / 1e6);
  }

  private void write(DataSource pool, Outbox outbox, int messages, int rate) throws Exception {
    long total = handled.count() + messages;
    new OpenLoop(rate, LockSupport::parkNanos)
        .run(
            count -> count < messages,
            due -> {
              try (Connection connection = pool.getConnection()) {
                connection.setAutoCommit(false);
                Map<String, String> headers = Map.of(DUE, Long.toString(due));
                outbox.send(connection, topic, "order-" + due, PAYLOAD, headers);
                connection.commit();
              }
            });
    handled.await(total);
  }

  /** Stops the clock when the handler's transaction has committed. */
  private <T> T observed(Class<T> type, T target) {
    InvocationHandler observer =
        (proxy, method, arguments) -> {
          Object result = method.invoke(target, arguments);
          if (method.getName().equals("commit")) {
            List<Long> committed = uncommitted.get();
            committed.forEach(due -> latencies.recordValue(System.nanoTime() - due));
            handled.add(committed.size());
            committed.clear();
          }
          return result instanceof Connection connection
              ? observed(Connection.class, connection)
              : result;
        };
    return type.cast(
        Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, observer));
  }
}
