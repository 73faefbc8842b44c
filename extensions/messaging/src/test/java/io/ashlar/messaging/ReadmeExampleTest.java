package io.ashlar.messaging;

import static io.ashlar.testkit.Eventually.eventually;
import static java.time.temporal.ChronoUnit.DAYS;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.ashlar.messaging.inbox.Inbox;
import io.ashlar.messaging.inbox.MessageHandler;
import io.ashlar.messaging.kafka.KafkaBus;
import io.ashlar.messaging.memory.MemoryBus;
import io.ashlar.messaging.outbox.Outbox;
import io.ashlar.messaging.schema.Schema;
import io.ashlar.messaging.task.Schedule;
import io.ashlar.messaging.task.TaskOptions;
import io.ashlar.messaging.task.TaskQueue;
import io.ashlar.messaging.task.TaskState;
import io.ashlar.resilience.retry.Backoff;
import io.ashlar.testkit.kafka.KafkaServer;
import io.ashlar.testkit.postgres.PostgresServer;
import io.ashlar.testkit.redis.RedisServer;
import io.lettuce.core.RedisClient;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

/** The examples of the README, on a real PostgreSQL, Kafka and Redis. */
class ReadmeExampleTest {
  @AutoClose private final HikariDataSource dataSource = new HikariDataSource();

  @BeforeEach
  void createDatabase() throws SQLException {
    dataSource.setJdbcUrl(PostgresServer.shared().createDatabase());
    try (Connection connection = dataSource.getConnection()) {
      update(connection, "CREATE TABLE orders (id text, cents bigint)");
      update(connection, "CREATE TABLE invoices (id text, cents bigint)");
      update(connection, "CREATE TABLE handled (position serial, payload text)");
    }
  }

  @Test
  void committedOrderIsBilledOnce() throws SQLException {
    String servers = KafkaServer.shared().bootstrapServers();

    // snippet: outbox and inbox
    record Order(String id, long cents) {}
    Schema.install(dataSource);
    Bus bus = KafkaBus.builder(servers).build(); // or, in a test: new MemoryBus()
    JsonMapper mapper = new JsonMapper();
    Serializer json = Serializer.of(mapper::writeValueAsBytes, mapper::readValue);

    // The shop: the order and its message commit together, or not at all.
    Outbox outbox = Outbox.builder(dataSource, bus, "shop").serializer(json).build();
    try (Connection connection = dataSource.getConnection()) {
      connection.setAutoCommit(false);
      Order order = new Order("order-17", 4_999);
      update(connection, "INSERT INTO orders VALUES (?, ?)", order.id(), order.cents());
      outbox.send(connection, "orders", order.id(), order);
      connection.commit();
    }

    // Billing: the invoice commits together with the note that the message is done.
    MessageHandler<Order> bill =
        (connection, message) -> {
          Order order = message.payload();
          update(connection, "INSERT INTO invoices VALUES (?, ?)", order.id(), order.cents());
        };
    Inbox inbox =
        Inbox.builder(dataSource, bus, "orders", "billing")
            .serializer(json)
            .build(Order.class, bill);
    // end

    try (bus;
        outbox;
        inbox) {
      eventually(() ->
          assertThat(select("SELECT cents FROM invoices WHERE id = 'order-17'"))
              .containsExactly(4_999L));
    }
  }

  @Test
  void deadLetterHoldsBackItsKeyUntilItIsRetried() throws SQLException {
    Schema.install(dataSource);
    AtomicBoolean hasBug = new AtomicBoolean(true);
    MessageHandler<String> handler =
        (connection, message) -> {
          if (hasBug.get() && message.payload().equals("ann pays")) {
            throw new IllegalStateException("unknown currency");
          }
          update(connection, "INSERT INTO handled (payload) VALUES (?)", message.payload());
        };
    String handled = "SELECT payload FROM handled ORDER BY position";
    try (Bus bus = new MemoryBus();
        Outbox outbox = Outbox.builder(dataSource, bus, "shop").build();
        Inbox inbox =
            Inbox.builder(dataSource, bus, "orders", "billing")
                .maxAttempts(3)
                .backoff(Backoff.none())
                .pollInterval(Duration.ofMillis(30))
                .build(String.class, handler);
        Connection connection = dataSource.getConnection()) {
      connection.setAutoCommit(false);
      outbox.send(connection, "orders", "ann", "ann pays");
      outbox.send(connection, "orders", "ann", "ann cancels");
      outbox.send(connection, "orders", "bob", "bob pays");
      connection.commit();
      eventually(() -> assertThat(inbox.backlog().dead()).isEqualTo(1));
      eventually(() -> assertThat(select(handled)).containsExactly("bob pays"));
      hasBug.set(false);

      // snippet: dead letters
      for (DeadLetter letter : inbox.listDeadLetters(100)) {
        System.out.println(letter.failure() + "; " + letter.waiting() + " messages wait behind it");
        inbox.retry(letter.id()); // after the fix; or inbox.discard(letter.id())
      }
      // end

      eventually(
          () -> assertThat(select(handled)).containsExactly("bob pays", "ann pays", "ann cancels"));
    }
  }

  @Test
  void tasksRunNowLaterAndWithATransaction() throws SQLException {
    Schema.install(dataSource);
    JsonMapper mapper = new JsonMapper();
    List<String> sent = new CopyOnWriteArrayList<>();
    BiConsumer<String, String> mailer = (to, idempotencyKey) -> sent.add(to);
    try (RedisServer server = RedisServer.startOrSkip();
        RedisClient redis = RedisClient.create(server.uri());
        Bus bus = new MemoryBus();
        Outbox outbox = Outbox.builder(dataSource, bus, "shop").build();
        Connection connection = dataSource.getConnection()) {
      connection.setAutoCommit(false);

      // snippet: tasks
      record Mail(String to) {}
      TaskQueue<Mail> mails =
          TaskQueue.builder(redis, "mails", Mail.class)
              .serializer(Serializer.of(mapper::writeValueAsBytes, mapper::readValue))
              .outbox(outbox) // only for tasks inside transactions
              .build(task -> mailer.accept(task.payload().to(), task.id()));

      mails.submit(new Mail("ann"));
      TaskOptions reminder = TaskOptions.ofDefaults().withId("remind-17");
      mails.submit(new Mail("bob"), reminder.withDelay(Duration.ofDays(3)));
      Schedule midnight = Schedule.of("daily", after -> after.truncatedTo(DAYS).plus(1, DAYS));
      mails.schedule("digest", midnight, new Mail("all"));
      mails.submit(connection, new Mail("eve"), TaskOptions.ofDefaults()); // if it commits
      // end

      try (mails) {
        connection.commit();
        mails.submit(connection, new Mail("never"), TaskOptions.ofDefaults());
        connection.rollback();
        eventually(() -> assertThat(sent).contains("ann", "eve").doesNotContain("bob", "never"));
        assertThat(mails.state("remind-17")).isEqualTo(TaskState.DELAYED);
      }
    }
  }

  private static void update(Connection connection, String sql, Object... values)
      throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      for (int i = 0; i < values.length; i++) {
        statement.setObject(i + 1, values[i]);
      }
      statement.execute();
    }
  }

  /** Returns the first column of a query's result. */
  private List<Object> select(String query) throws SQLException {
    List<Object> values = new ArrayList<>();
    try (Connection connection = dataSource.getConnection();
        PreparedStatement statement = connection.prepareStatement(query);
        ResultSet rows = statement.executeQuery()) {
      while (rows.next()) {
        values.add(rows.getObject(1));
      }
    }
    return values;
  }
}
