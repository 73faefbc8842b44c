package io.ashlar.benchmarks.suites.messaging;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.zaxxer.hikari.HikariDataSource;
import io.ashlar.messaging.Bus;
import io.ashlar.messaging.Envelope;
import io.ashlar.messaging.inbox.Inbox;
import io.ashlar.messaging.outbox.Outbox;
import io.ashlar.messaging.schema.Schema;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;

/**
 * Committed messages on their way to a handler that only counts. Both contenders use Ashlar's
 * relay, and differ in how the consumer recognizes duplicates.
 */
public abstract class Backlog implements Workload {
  private static final int WARM_UP = 20_000;
  private static final int MEASURED = 40_000;
  private static final int PER_TRANSACTION = 1_000;

  final String topic = "backlog-" + UUID.randomUUID();
  final Progress handled = new Progress();

  abstract AutoCloseable consume(DataSource pool, Bus bus);

  @Override
  public Map<String, Double> run() throws Exception {
    try (HikariDataSource pool = Tables.create("CREATE TABLE handled (id uuid PRIMARY KEY)");
        Bus bus = KafkaClients.busWith(topic)) {
      Schema.install(pool);
      AutoCloseable consumer = consume(pool, bus);
      try {
        drain(pool, bus, WARM_UP);
        return drain(pool, bus, MEASURED);
      } finally {
        consumer.close();
      }
    }
  }

  private Map<String, Double> drain(DataSource pool, Bus bus, int messages) throws Exception {
    AtomicInteger transactions = new AtomicInteger(messages / PER_TRANSACTION);
    try (Outbox writer = Outbox.builder(pool, bus).withoutRelay().build()) {
      new Crew(4, () -> transactions.getAndDecrement() > 0 && write(pool, writer)).join();
    }
    long total = handled.count() + messages;
    Outbox relay = Outbox.builder(pool, bus).build();
    try {
      return handled.rateUpTo(total);
    } finally {
      relay.close();
    }
  }

  private boolean write(DataSource pool, Outbox writer) throws SQLException {
    try (Connection connection = pool.getConnection()) {
      connection.setAutoCommit(false);
      for (int i = 0; i < PER_TRANSACTION; i++) {
        writer.send(connection, topic, "order-" + ThreadLocalRandom.current().nextInt(), PAYLOAD);
      }
      connection.commit();
    }
    return true;
  }

  /** One row for each message, and the offset, in the transaction of each batch. */
  public static final class ThroughInbox extends Backlog {
    @Override
    AutoCloseable consume(DataSource pool, Bus bus) {
      return Inbox.builder(pool, bus, topic, topic)
          .build(String.class, (connection, message) -> handled.add(1));
    }
  }

  /** One row for each message, inserted as a JDBC batch, in one transaction for each poll. */
  public static final class ThroughIdTable extends Backlog {
    @Override
    AutoCloseable consume(DataSource pool, Bus bus) {
      var consumer =
          KafkaClients.subscribe(
              topic, Map.of("enable.auto.commit", false, "isolation.level", "read_committed"));
      Crew member =
          new Crew(
              1,
              () -> {
                ConsumerRecords<String, byte[]> records = consumer.poll(Duration.ofMillis(100));
                if (!records.isEmpty()) {
                  handle(pool, records);
                  consumer.commitAsync();
                }
                return true;
              });
      return () -> {
        member.stop();
        consumer.close();
      };
    }

    private void handle(DataSource pool, ConsumerRecords<String, byte[]> records)
        throws SQLException {
      try (Connection connection = pool.getConnection();
          PreparedStatement insert =
              connection.prepareStatement(
                  "INSERT INTO handled VALUES (?) ON CONFLICT DO NOTHING")) {
        connection.setAutoCommit(false);
        for (ConsumerRecord<String, byte[]> record : records) {
          insert.setObject(
              1,
              UUID.fromString(new String(record.headers().lastHeader(Envelope.ID).value(), UTF_8)));
          insert.addBatch();
        }
        handled.add(IntStream.of(insert.executeBatch()).sum());
        connection.commit();
      }
    }
  }
}
