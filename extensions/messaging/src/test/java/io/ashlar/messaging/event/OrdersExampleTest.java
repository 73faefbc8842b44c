package io.ashlar.messaging.event;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.zaxxer.hikari.HikariDataSource;
import io.ashlar.messaging.schema.Schema;
import io.ashlar.testkit.postgres.PostgresServer;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Orders as events: a write side, two read models, and a look into the past. */
class OrdersExampleTest {

  // snippet: events
  sealed interface OrderEvent {}

  record ItemAdded(String item, long cents) implements OrderEvent {}

  record Paid() implements OrderEvent {}

  record Order(long cents, boolean paid) {
    Order after(OrderEvent event) {
      return event instanceof ItemAdded added
          ? new Order(cents + added.cents(), paid)
          : new Order(cents, true);
    }

    List<OrderEvent> add(String item, long price) {
      if (paid) {
        throw new IllegalStateException("a paid order cannot change");
      }
      return List.of(new ItemAdded(item, price));
    }
  }

  // end

  private static final Instant MONDAY = Instant.parse("2026-03-02T09:00:00Z");

  @AutoClose private final HikariDataSource dataSource = new HikariDataSource();
  private EventStore<OrderEvent> store;

  @BeforeEach
  void createStore() {
    dataSource.setJdbcUrl(PostgresServer.shared().createDatabase());
    Schema.install(dataSource);
    store =
        EventStore.builder(dataSource, "orders", OrderEvent.class)
            .event("ItemAdded", ItemAdded.class)
            .event("Paid", Paid.class)
            .clock(() -> MONDAY)
            .build();
  }

  private void command(String id, Function<Order, List<OrderEvent>> command) throws SQLException {
    try (Connection connection = dataSource.getConnection()) {
      connection.setAutoCommit(false);
      store.aggregate(new Order(0, false), Order::after).update(connection, id, command);
      connection.commit();
    }
  }

  @Test
  void loadsAnOrderAsItWasAtAnEarlierTime() throws SQLException {
    Instant tuesday = Instant.parse("2026-03-03T23:59:59Z");
    command("order-17", order -> order.add("book", 1_200));

    try (Connection connection = dataSource.getConnection()) {
      // snippet: event store
      EventStore<OrderEvent> store =
          EventStore.builder(dataSource, "orders", OrderEvent.class)
              .event("ItemAdded", ItemAdded.class)
              .event("Paid", Paid.class)
              .build();
      Aggregate<Order, OrderEvent> orders =
          store.aggregate(new Order(0, false), Order::after).withSnapshots("v1", Order.class, 100);

      Order today = orders.update(connection, "order-17", order -> order.add("pen", 300)).state();
      Order onTuesday = orders.loadAt(connection, "order-17", tuesday).state();
      // end

      assertThat(today).isEqualTo(new Order(1_500, false));
      assertThat(onTuesday).isEqualTo(new Order(1_200, false));
    }
  }

  @Test
  void commandIsCheckedAgainstTheEvents() throws SQLException {
    command("order-17", order -> List.of(new ItemAdded("book", 1_200), new Paid()));

    assertThatIllegalStateException()
        .isThrownBy(() -> command("order-17", order -> order.add("pen", 300)));
  }

  @Test
  void twoReadModelsFollowTheSameEvents() throws SQLException {
    // snippet: projection
    Projection sales =
        store
            .projection("sales", 1)
            .onCreate("CREATE TABLE sales_1 (item text, cents bigint)")
            .onTakeOver("CREATE OR REPLACE VIEW sales AS TABLE sales_1")
            .build((connection, recorded) -> {
              if (recorded.event() instanceof ItemAdded sale) {
                update(connection, "INSERT INTO sales_1 VALUES (?, ?)", sale.item(), sale.cents());
              }
            });
    // end
    Projection unpaid =
        store
            .projection("unpaid", 1)
            .onCreate("CREATE TABLE unpaid (id text PRIMARY KEY)")
            .build((connection, recorded) ->
                update(
                    connection,
                    recorded.event() instanceof Paid
                        ? "DELETE FROM unpaid WHERE id = ?"
                        : "INSERT INTO unpaid VALUES (?) ON CONFLICT DO NOTHING",
                    recorded.stream()));

    try (sales;
        unpaid) {
      command("order-17", order -> order.add("book", 1_200));
      command("order-18", order -> order.add("book", 1_100));
      command("order-17", order -> List.of(new Paid()));

      assertThat(sales.awaitCaughtUp(Duration.ofMinutes(2))).isTrue();
      assertThat(unpaid.awaitCaughtUp(Duration.ofMinutes(2))).isTrue();
      assertThat(select("SELECT cents FROM sales WHERE item = 'book'"))
          .containsExactlyInAnyOrder(1_200L, 1_100L);
      assertThat(select("SELECT id FROM unpaid")).containsExactly("order-18");
    }
  }

  @Test
  void changedReadModelIsRebuiltWhileOrdersArrive() throws SQLException {
    try (Projection old = sales(1, "")) {
      command("bulk", order -> Collections.nCopies(1_200, new ItemAdded("nail", 1)));
      assertThat(old.awaitCaughtUp(Duration.ofMinutes(2))).isTrue();

      try (Projection changed = sales(2, ", 'EUR'")) {
        List<Integer> seen = new ArrayList<>();
        eventually(() -> {
          command("order-" + seen.size(), order -> order.add("book", 1));
          seen.add(select("SELECT cents FROM sales").size());
          assertThat(old.status().state()).isEqualTo(ProjectionStatus.State.SUPERSEDED);
        });

        assertThat(changed.awaitCaughtUp(Duration.ofMinutes(2))).isTrue();
        assertThat(seen)
            .as("readers never see the model go back")
            .isSorted()
            .allMatch(count -> count >= 1_200);
        assertThat(select("SELECT cents FROM sales WHERE currency = 'EUR'"))
            .hasSize(1_200 + seen.size());
      }
    }
  }

  private Projection sales(int version, String currency) {
    String table = "sales_" + version;
    return store
        .projection("sales", version)
        .onCreate("CREATE TABLE " + table + " (cents bigint, currency text)")
        .onTakeOver("CREATE OR REPLACE VIEW sales AS TABLE " + table)
        .build((connection, recorded) ->
            update(
                connection,
                "INSERT INTO " + table + " VALUES (?" + currency + ")",
                ((ItemAdded) recorded.event()).cents()));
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
