package io.ashlar.messaging;

import static io.ashlar.testkit.Eventually.eventually;
import static io.ashlar.testkit.Eventually.eventuallyReaches;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.ashlar.messaging.engine.Database;
import io.ashlar.messaging.engine.Sql;
import io.ashlar.messaging.inbox.Inbox;
import io.ashlar.messaging.kafka.KafkaBus;
import io.ashlar.messaging.outbox.Outbox;
import io.ashlar.messaging.schema.Schema;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.kafka.KafkaServer;
import io.ashlar.testkit.postgres.PostgresServer;
import io.ashlar.testkit.process.ChildJvm;
import io.ashlar.testkit.process.ChildOutputOnFailure;
import io.ashlar.testkit.random.SeedRange;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.postgresql.ds.PGSimpleDataSource;

/**
 * Orders flow from a shop and from a foreign producer through Kafka to a billing service, while
 * everything around them fails. The soak tier has three brokers, and kills the leader of a
 * partition.
 */
@Tag("long")
@ExtendWith(ChildOutputOnFailure.class)
class KillTest {
  private static final int ORDERS = Tier.select(1_000, 1_000, 10_000);
  private static final int FAULTS = Tier.select(7, 7, 35);
  private static final int BROKERS = Tier.select(1, 1, 3);
  private static final int PARTITIONS = 4;
  private static final int CUSTOMERS = 50;

  enum Fault {
    KILL_SHOP,
    KILL_BILLING,
    FAIL_OVER,
    KILL_LEADER,
    SUSPEND_RELAY,
    RESTORE,
    KILL_DATABASES
  }

  @RegisterExtension final Fixture test = new Fixture();
  private final String topic = Fixture.unique("orders");
  private final List<KafkaServer> brokers =
      BROKERS == 1
          ? List.of(KafkaServer.shared())
          : KafkaServer.startCluster(BROKERS).stream().map(test::own).toList();
  private final String servers =
      brokers.stream().map(KafkaServer::bootstrapServers).collect(Collectors.joining(","));
  private final Map<String, Object> client = Map.of("bootstrap.servers", servers);
  private final KafkaBus bus = test.own(KafkaBus.builder(servers).build());
  private final KafkaProducer<String, String> foreign =
      test.own(new KafkaProducer<>(client, new StringSerializer(), new StringSerializer()));

  // Billing's database, and the server that will replace it.
  private PostgresServer primary = test.own(PostgresServer.start());
  private PostgresServer spare = test.own(primary.startReplica());
  private final String billingUrl =
      primary.jdbcUrl().replace("//", "//127.0.0.1:" + spare.port() + ",")
          + "&targetServerType=primary";
  private final Database invoices = connect(billingUrl);

  private ChildJvm shop;
  private ChildJvm billing;
  private int foreignOrders;
  private long rolledBack;

  @Test
  void everyCommittedOrderIsBilledOnceAndInOrder() throws Exception {
    long seed = SeedRange.selectOne(System.nanoTime());
    System.out.println("seed " + seed);
    Random random = new Random(seed);
    startServices();

    int share = ORDERS / (FAULTS + 1);
    for (int round = 0; round < FAULTS; round++) {
      // Each fault hits a pipeline at work: it has recovered, and is in the middle of a share.
      Fault fault = Fault.values()[round % Fault.values().length];
      awaitBilled(round * share);
      if (fault == Fault.FAIL_OVER || fault == Fault.RESTORE) {
        freezeSpare();
      }
      test.run("UPDATE quota SET orders = ?", (round + 1) * share);
      sendForeignOrdersTwice();
      awaitBilled(round * share + 1 + random.nextInt(share / 2));
      inject(fault, random);
    }
    test.run("UPDATE quota SET orders = ?", ORDERS);
    awaitBilled(ORDERS);
    eventually(() -> assertThat(test.column("SELECT id FROM ashlar_outbox")).isEmpty());
    foreign.flush();
    eventually(() -> assertThat(bus.lag(topic, "billing")).isZero());

    System.out.printf(
        "%d + %d orders, %d faults, %d brokers, %d invoices rolled back and redone%n",
        ORDERS, foreignOrders, FAULTS, BROKERS, rolledBack);
    assertThat(count("SELECT DISTINCT id FROM invoices")).isEqualTo(ORDERS + foreignOrders);
    assertThat(count("SELECT id FROM invoices")).isEqualTo(ORDERS + foreignOrders);
    String previous = "lag(id) OVER (PARTITION BY customer ORDER BY seq)";
    assertThat(count("SELECT FROM (SELECT id, " + previous + " FROM invoices) i WHERE lag > id"))
        .as("out of order")
        .isZero();
  }

  private void startServices() {
    test.own((HikariDataSource) invoices.source());
    test.run("CREATE TABLE orders (id int PRIMARY KEY); CREATE TABLE quota AS SELECT 0 AS orders");
    Schema.install(invoices.source());
    run(primary, "CREATE TABLE invoices (seq serial, customer text, id int)");
    bus.createTopic(topic, PARTITIONS);
    shop = start(Shop.class, test.database().getJdbcUrl());
    billing = start(Billing.class, billingUrl);
  }

  private void inject(Fault fault, Random random) throws Exception {
    switch (fault) {
      case KILL_SHOP -> {
        shop.kill();
        shop = start(Shop.class, test.database().getJdbcUrl());
      }
      case KILL_BILLING -> {
        billing.kill();
        billing = start(Billing.class, billingUrl);
      }
      case FAIL_OVER -> promoteSpare();
      case RESTORE -> {
        billing.kill();
        promoteSpare();
        billing = start(Billing.class, billingUrl);
      }
      case KILL_LEADER -> killLeaderOf(random.nextInt(PARTITIONS));
      case SUSPEND_RELAY -> overtakeSuspendedRelay();
      case KILL_DATABASES -> {
        for (PostgresServer server : List.of(PostgresServer.shared(), primary)) {
          server.kill();
          server.restart();
        }
        test.database().getHikariPoolMXBean().softEvictConnections();
        reconnectToInvoices();
      }
    }
  }

  /** Takes a base backup, and cuts its replication so that it misses all later invoices. */
  private void freezeSpare() {
    spare.follow(primary);
    run(spare, "ALTER SYSTEM SET primary_conninfo = ''");
    spare.kill();
    spare.restart();
  }

  private void promoteSpare() {
    long missed =
        count("TABLE invoices") - direct(spare).query("count", "TABLE invoices", row -> 1).size();
    assertThat(missed).as("the lag of the replica").isPositive();
    rolledBack += missed;
    PostgresServer failed = primary;
    failed.kill();
    primary = spare;
    spare = failed;
    run(primary, "SELECT pg_promote()");
    reconnectToInvoices();
  }

  private void killLeaderOf(int partition) throws Exception {
    try (Admin admin = Admin.create(client)) {
      Callable<TopicPartitionInfo> state =
          () ->
              admin
                  .describeTopics(List.of(topic))
                  .allTopicNames()
                  .get()
                  .get(topic)
                  .partitions()
                  .get(partition);
      eventually(() -> assertThat(state.call().isr()).hasSize(BROKERS));
      KafkaServer leader = brokers.get(state.call().leader().id() - 1);
      leader.kill();
      if (BROKERS > 1) {
        awaitBilled(test.number("TABLE quota")); // The other two must carry on without it.
      }
      leader.restart();
    }
  }

  /** The shop's relay wakes up with a stale batch, after another relay has taken its lease. */
  private void overtakeSuspendedRelay() {
    shop.suspend();
    try (Outbox successor = Outbox.builder(test.database(), bus, "shop").build()) {
      successor.replay(topic, Instant.now().minusMillis(100));
      eventually(() -> assertThat(successor.backlog().messages()).isZero());
    }
    shop.resume();
  }

  private void sendForeignOrdersTwice() {
    for (int i = 0; i < 10; i++) {
      String id = Integer.toString(ORDERS + ++foreignOrders);
      var record = new ProducerRecord<>(topic, "foreign-" + i, id);
      record.headers().add(Envelope.ID, id.getBytes(UTF_8));
      List.of(record, record).forEach(foreign::send);
    }
  }

  private void awaitBilled(long orders) {
    eventuallyReaches(orders + foreignOrders, () -> count("SELECT DISTINCT id FROM invoices"));
  }

  private long count(String query) {
    return invoices
        .query("count", "SELECT count(*) FROM (" + query + ") q", row -> row.getLong(1))
        .get(0);
  }

  private void reconnectToInvoices() {
    ((HikariDataSource) invoices.source()).getHikariPoolMXBean().softEvictConnections();
  }

  private static void run(PostgresServer server, String sql) {
    direct(server).update(sql, sql);
  }

  private static Database direct(PostgresServer server) {
    PGSimpleDataSource source = new PGSimpleDataSource();
    source.setUrl(server.jdbcUrl());
    return new Database(source);
  }

  private ChildJvm start(Class<?> service, String url) {
    return test.own(
        ChildJvm.builder(service)
            .jvmArguments("-Xmx128m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1")
            .arguments(url, servers, topic)
            .timeLimit(Duration.ofMinutes(30))
            .start());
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
          Outbox.builder(database.source(), KafkaBus.builder(arguments[1]).build(), "shop")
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
                                  connection,
                                  arguments[2],
                                  "customer-" + id % CUSTOMERS,
                                  id.toString()))
                          .isPresent());
          pause(isPlaced ? 2 : 50);
        } catch (MessagingException databaseIsDown) {
          pause(50);
        }
      }
    }
  }

  /** Writes one invoice for each order. */
  static final class Billing {
    public static void main(String[] arguments) {
      // Static membership: the successor need not wait until the killed member's session expires.
      KafkaBus bus =
          KafkaBus.builder(arguments[1]).property("group.instance.id", "billing").build();
      String sql = "INSERT INTO invoices (customer, id) VALUES (?, ?::int)";
      Inbox.builder(connect(arguments[0]).source(), bus, arguments[2], "billing")
          .pollInterval(Duration.ofSeconds(1))
          .build(
              String.class,
              (connection, order) -> Sql.update(connection, sql, order.key(), order.payload()));
    }
  }
}
