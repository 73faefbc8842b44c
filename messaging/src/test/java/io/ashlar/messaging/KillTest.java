package io.ashlar.messaging;

import static io.ashlar.messaging.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.ashlar.messaging.engine.Database;
import io.ashlar.messaging.engine.Sql;
import io.ashlar.messaging.inbox.Inbox;
import io.ashlar.messaging.kafka.KafkaBus;
import io.ashlar.messaging.outbox.Outbox;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.kafka.KafkaServer;
import io.ashlar.testkit.postgres.PostgresServer;
import io.ashlar.testkit.process.ChildJvm;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Orders flow from a shop through Kafka to a billing service, while both, the broker and the
 * database are killed with {@code kill -9}. A plain consumer in the billing process shows the
 * contrast.
 */
@Tag("ci")
class KillTest {
  private static final int ORDERS = Tier.select(1_000, 1_000, 10_000);
  private static final int KILLS = Tier.select(5, 5, 33);

  /** The order of the faults: shop, billing, a failover of billing's tables, Kafka, PostgreSQL. */
  private static final String VICTIMS = "SBFKPSBSBSB";

  @RegisterExtension final Fixture test = new Fixture();

  private final String topic = Fixture.unique("orders");
  private long duplicates;

  @Test
  void everyCommittedOrderIsBilledOnceAndInOrder() {
    long seed = Long.getLong("ashlar.seed", System.nanoTime());
    System.out.println("seed " + seed);
    Random random = new Random(seed);
    test.run("CREATE TABLE orders (id int PRIMARY KEY)");
    test.run("CREATE TABLE invoices (seq serial, id int)");
    test.run("CREATE TABLE plain_invoices (id int)");
    test.run("CREATE TABLE quota AS SELECT 0 AS orders");
    KafkaBus bus = test.own(KafkaBus.builder(KafkaServer.shared().bootstrapServers()).build());
    bus.createTopic(topic, 4);
    ChildJvm shop = start(Shop.class);
    ChildJvm billing = start(Billing.class);

    int share = ORDERS / (KILLS + 1);
    for (int kill = 0; kill < KILLS; kill++) {
      // Each kill hits a pipeline at work: it has recovered, and is in the middle of a share.
      awaitBilled(kill * share);
      Runnable failOver = test.backUp("ashlar_inbox_position", "ashlar_inbox_seen", "invoices");
      test.run("UPDATE quota SET orders = ?", (kill + 1) * share);
      int moment = kill * share + 1 + random.nextInt(share / 2);
      eventually(() ->
          assertThat(test.number("SELECT count(*) FROM invoices")).isGreaterThanOrEqualTo(moment));
      switch (VICTIMS.charAt(kill % VICTIMS.length())) {
        case 'S' -> {
          shop.kill();
          shop = start(Shop.class);
        }
        case 'B' -> {
          finish(billing);
          billing = start(Billing.class);
        }
        case 'F' -> failOver.run();
        case 'K' -> {
          KafkaServer.shared().kill();
          KafkaServer.shared().restart();
        }
        default -> {
          PostgresServer.shared().kill();
          PostgresServer.shared().restart();
          test.database().getHikariPoolMXBean().softEvictConnections();
        }
      }
    }
    test.run("UPDATE quota SET orders = ?", ORDERS);
    awaitBilled(ORDERS);
    Outbox outbox = test.own(Outbox.builder(test.database(), bus).withoutRelay().build());
    eventually(() -> assertThat(outbox.backlog().messages()).isZero());
    eventually(() -> assertThat(bus.lag(topic, "billing") + bus.lag(topic, "plain")).isZero());
    finish(billing);

    System.out.printf(
        "%d orders, %d faults%ninbox: lost %d, done twice %d, duplicates recognized %d%nplain consumer: lost %d, done twice %d%n",
        ORDERS,
        KILLS,
        lost("invoices"),
        doneTwice("invoices"),
        duplicates,
        lost("plain_invoices"),
        doneTwice("plain_invoices"));
    assertThat(test.number("SELECT count(*) FROM orders")).isEqualTo(ORDERS);
    assertThat(lost("invoices")).isZero();
    assertThat(doneTwice("invoices")).isZero();
    assertThat(
            test.column(
                "SELECT id FROM (SELECT id, lag(id) OVER (PARTITION BY id % 50 ORDER BY seq) AS before FROM invoices) i WHERE before > id"))
        .as("out of order")
        .isEmpty();
  }

  private void awaitBilled(int orders) {
    eventually(
        () -> assertThat(test.number("SELECT count(DISTINCT id) FROM invoices")).isEqualTo(orders));
  }

  private long lost(String table) {
    return ORDERS - test.number("SELECT count(DISTINCT id) FROM " + table);
  }

  private long doneTwice(String table) {
    return test.number("SELECT count(*) - count(DISTINCT id) FROM " + table);
  }

  private ChildJvm start(Class<?> service) {
    return test.own(
        ChildJvm.builder(service)
            .jvmArguments("-Xmx128m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1")
            .arguments(test.database().getJdbcUrl(), KafkaServer.shared().bootstrapServers(), topic)
            .timeLimit(Duration.ofMinutes(30))
            .start());
  }

  private void finish(ChildJvm billing) {
    billing.kill();
    duplicates += billing.acknowledged().stream().mapToLong(Long::parseLong).max().orElse(0);
  }

  private static Database connect(String url) {
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl(url);
    pool.setMaximumPoolSize(4);
    pool.setInitializationFailTimeout(-1);
    return new Database(pool);
  }

  private static void pause(int millis) {
    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(millis));
  }

  /** Places the next order whenever the quota allows it. */
  static final class Shop {
    public static void main(String[] arguments) {
      Database database = connect(arguments[0]);
      Outbox outbox =
          Outbox.builder(database.source(), KafkaBus.builder(arguments[1]).build())
              .lease(Duration.ofSeconds(1))
              .build();
      String place =
          "INSERT INTO orders SELECT coalesce(max(id), 0) + 1 FROM orders"
              + " HAVING coalesce(max(id), 0) < (TABLE quota) RETURNING id";
      while (true) {
        try {
          boolean isPlaced =
              database.transaction(
                  "place an order",
                  connection ->
                      Sql.first(connection, place, row -> row.getInt(1))
                          .map(id ->
                              outbox.send(
                                  connection, arguments[2], "customer-" + id % 50, id.toString()))
                          .isPresent());
          pause(isPlaced ? 2 : 50);
        } catch (MessagingException databaseIsDown) {
          pause(50);
        }
      }
    }
  }

  /** Bills through an inbox, and through a consumer with Kafka's default commits. */
  static final class Billing {
    public static void main(String[] arguments) {
      Database database = connect(arguments[0]);
      // Static membership: the successor need not wait until the killed member's session expires.
      KafkaBus bus =
          KafkaBus.builder(arguments[1]).property("group.instance.id", "billing").build();
      Inbox inbox =
          Inbox.builder(database.source(), bus, arguments[2], "billing")
              .build(
                  String.class,
                  (connection, order) ->
                      Sql.update(
                          connection,
                          "INSERT INTO invoices (id) VALUES (?::int)",
                          order.payload()));

      Map<String, Object> settings =
          Map.of(
              "bootstrap.servers",
              arguments[1],
              "group.id",
              "plain",
              "group.instance.id",
              "plain",
              "auto.offset.reset",
              "earliest");
      var plain = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
      plain.subscribe(List.of(arguments[2]));
      while (true) {
        plain.poll(Duration.ofMillis(100)).forEach(order -> billPlainly(database, order));
        System.out.println(inbox.stats().duplicates());
      }
    }

    private static void billPlainly(Database database, ConsumerRecord<String, String> order) {
      while (true) {
        try {
          database.call(
              "bill",
              connection ->
                  Sql.update(
                      connection, "INSERT INTO plain_invoices VALUES (?::int)", order.value()));
          return;
        } catch (MessagingException databaseIsDown) {
          pause(50);
        }
      }
    }
  }
}
