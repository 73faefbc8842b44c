package io.ashlar.messaging;

import static io.ashlar.conventions.BlockingCall.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.ashlar.conventions.AnyThreadContract;
import io.ashlar.conventions.BlockingCall;
import io.ashlar.conventions.BlockingCall.Waiting;
import io.ashlar.conventions.Subject;
import io.ashlar.messaging.kafka.KafkaBus;
import io.ashlar.messaging.memory.MemoryBus;
import io.ashlar.messaging.outbox.Outbox;
import io.ashlar.messaging.schema.Schema;
import io.ashlar.testkit.kafka.KafkaServer;
import io.ashlar.testkit.postgres.PostgresServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/** The rules of {@code docs/threads.md}, for the buses and the outbox. */
class AnyThreadContractTest {
  private static final List<Envelope> MESSAGE = List.of(new Envelope("key", Map.of(), new byte[1]));

  @Nested
  class Embedded extends AnyThreadContract {
    @Override
    protected Stream<BlockingCall> calls() {
      return Stream.of(
          BlockingCall.of("MEMORY_BUS_POLL", (subject, _) -> pollMemoryBus(subject))
              .withSmallBurst());
    }
  }

  @Nested
  @Tag("server")
  @Tag("long")
  class WithServers extends AnyThreadContract {
    @Override
    protected Stream<BlockingCall> calls() {
      return Stream.of(
          BlockingCall.of("KAFKA_SEND", (subject, _) -> sendToKafka(subject)),
          // The caller's thread waits in JDBC, which cannot let a pool add a spare thread.
          BlockingCall.of("OUTBOX_SEND", (subject, _) -> sendToOutbox(subject))
              .withWaiting(Waiting.IN_A_DRIVER)
              .withSmallBurst(),
          BlockingCall.of("OUTBOX_DRAIN", (subject, _) -> drainOutbox(subject)).withSmallBurst());
    }
  }

  private static void pollMemoryBus(Subject subject) {
    Bus bus = subject.own(new MemoryBus());
    bus.createTopic("late", 1);
    bus.send("early", MESSAGE);
    subject.call =
        key -> {
          try (Subscription subscription =
              bus.subscribe(subject.hangs() ? "late" : "early", "group" + key)) {
            assertThat(subscription.poll(PATIENCE)).hasSize(1);
          }
        };
    subject.onRecovery = () -> bus.send("late", MESSAGE);
  }

  private static void sendToKafka(Subject subject) {
    KafkaServer kafka = subject.own(KafkaServer.start());
    Bus bus = subject.own(KafkaBus.builder(kafka.bootstrapServers()).build());
    bus.createTopic("numbers", 1);
    subject.call = _ -> bus.send("numbers", MESSAGE);
    subject.onHang = kafka::suspend;
    subject.onRecovery = kafka::resume;
  }

  private static void sendToOutbox(Subject subject) throws SQLException {
    HikariDataSource pool = database(subject);
    Outbox outbox = subject.own(Outbox.builder(pool, (_, _) -> {}, "shop").build());
    Statement blocker =
        subject.own(DriverManager.getConnection(pool.getJdbcUrl())).createStatement();
    subject.call = key -> send(pool, outbox, key);
    subject.onHang = () -> blocker.execute("BEGIN; LOCK TABLE ashlar_outbox");
    subject.onRecovery = () -> blocker.execute("ROLLBACK");
  }

  private static void drainOutbox(Subject subject) {
    DataSource pool = database(subject);
    Outbox outbox =
        subject.own(Outbox.builder(pool, (topic, _) -> subject.respond(topic), "shop").build());
    subject.call =
        key -> {
          send(pool, outbox, key);
          assertThat(outbox.drain(PATIENCE)).isTrue();
        };
  }

  private static void send(DataSource pool, Outbox outbox, int key) throws SQLException {
    try (Connection connection = pool.getConnection()) {
      connection.setAutoCommit(false);
      outbox.send(connection, "numbers", "key " + key, "one book");
      connection.commit();
    }
  }

  private static HikariDataSource database(Subject subject) {
    PostgresServer.missing().ifPresent(Assumptions::abort);
    HikariDataSource pool = subject.own(new HikariDataSource());
    pool.setJdbcUrl(PostgresServer.shared().createDatabase());
    pool.setConnectionTimeout(PATIENCE.toMillis());
    Schema.install(pool);
    return pool;
  }
}
