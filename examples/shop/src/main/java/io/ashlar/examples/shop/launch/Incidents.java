package io.ashlar.examples.shop.launch;

import io.ashlar.examples.shop.contract.OrderChanged;
import io.ashlar.examples.shop.observe.SpanCollectors;
import io.ashlar.messaging.Envelope;
import io.ashlar.messaging.Serializer;
import io.ashlar.messaging.outbox.Outbox;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.UUID;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import tools.jackson.databind.json.JsonMapper;

/**
 * Three incidents, and the traffic that makes them visible. Each is caused from outside, so the
 * services need no fault-injection code. Not thread-safe.
 */
public final class Incidents implements AutoCloseable {

  private static final int DEFAULT_RATE = 4;
  private static final String POISON = "REFUNDED_IN_PART";

  private final Deployment shop;
  private final SpanCollectors collectors;
  private @Nullable Traffic traffic;
  private @Nullable Connection migration;

  /** Creates the incidents of a shop; none is active. */
  public Incidents(Deployment shop, SpanCollectors collectors) {
    this.shop = shop;
    this.collectors = collectors;
  }

  private Traffic traffic() throws IOException {
    if (traffic == null) {
      traffic = new Traffic(shop);
    }
    return traffic;
  }

  /** Sets the number of orders per second, and returns a message. */
  public String load(int perSecond) throws IOException {
    traffic().setRate(perSecond);
    return perSecond + " orders per second";
  }

  /** Begins an incident, and returns the alert to expect. */
  public String begin(String name) throws IOException, SQLException {
    if (!name.matches("pool|retries|poison")) {
      throw new IllegalArgumentException(
          "there is no incident " + name + ", only pool, retries and poison");
    }
    if (!traffic().isRunning()) {
      traffic().setRate(DEFAULT_RATE);
    }
    return switch (name) {
      case "pool" -> lockProducts();
      case "poison" -> sendPoison();
      default -> {
        shop.standIns().setChargesFail(true);
        yield "The payment provider responds with 503. Expect the alert ShopRetryStorm.";
      }
    };
  }

  /** Simulates a migration whose transaction was left open. */
  private String lockProducts() throws SQLException {
    if (migration == null) {
      Connection connection = DriverManager.getConnection(shop.jdbcUrl("catalog"));
      migration = connection;
      connection.setAutoCommit(false);
      try (Statement statement = connection.createStatement()) {
        statement.execute("LOCK TABLE product IN EXCLUSIVE MODE");
      }
    }
    return "A transaction holds a lock on the products. Expect the alert ShopPoolExhausted.";
  }

  /**
   * Simulates a newer release of the orders service, which sends an order state that the
   * notifications service does not know.
   */
  private String sendPoison() throws SQLException {
    DataSource database = new DriverManagerDataSource(shop.jdbcUrl("orders"));
    String order = UUID.randomUUID().toString();
    String trace = order.replace("-", "");
    String traceparent = "00-" + trace + "-" + trace.substring(16) + "-01";
    JsonMapper mapper = JsonMapper.shared();
    Serializer json = Serializer.of(mapper::writeValueAsBytes, mapper::readValue);
    Instant start = Instant.now();
    try (Outbox outbox =
            Outbox.builder(database, (topic, envelopes) -> {}, "shop")
                .serializer(json)
                .withoutRelay()
                .build();
        Connection connection = database.getConnection()) {
      connection.setAutoCommit(false);
      Map<String, String> message =
          Map.of(
              "orderId",
              order,
              "customer",
              "ann@shop.example",
              "kind",
              POISON,
              "items",
              "1 x Brick");
      outbox.send(
          connection,
          OrderChanged.TOPIC,
          order,
          message,
          Map.of(Envelope.TRACEPARENT, traceparent, Envelope.TYPE, OrderChanged.class.getName()));
      connection.commit();
    }
    collectors.send(
        traceparent,
        "orders-next",
        "send orders",
        start,
        ChronoUnit.MICROS.between(start, Instant.now()));
    return "A message has an unknown state. Expect the alert MessagingDeadLetters.";
  }

  /** Ends all incidents, and returns a message. */
  public String resolve() throws SQLException {
    unlockProducts();
    shop.standIns().setChargesFail(false);
    // An application would call Inbox.discard.
    Deployment.sql(shop.jdbcUrl("notifications"))
        .sql(
            """
            WITH poison AS (DELETE FROM ashlar_inbox_held WHERE position(?::bytea IN envelope) > 0 RETURNING inbox, key_hash)
            DELETE FROM ashlar_inbox_parked WHERE (inbox, key_hash) IN (SELECT * FROM poison)
            """)
        .param(POISON)
        .update();
    return "All incidents have ended. Their alerts end when their short windows are clean.";
  }

  private void unlockProducts() throws SQLException {
    Connection open = migration;
    migration = null;
    if (open != null) {
      open.close();
    }
  }

  @Override
  public void close() throws SQLException {
    if (traffic != null) {
      traffic.close();
    }
    unlockProducts();
  }
}
