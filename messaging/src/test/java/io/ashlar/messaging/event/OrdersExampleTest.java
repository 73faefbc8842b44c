package io.ashlar.messaging.event;

import static io.ashlar.messaging.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.ashlar.messaging.Fixture;
import io.ashlar.messaging.engine.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Orders as events: a write side, two read models, and a look into the past. */
class OrdersExampleTest {
  @RegisterExtension final Fixture test = new Fixture();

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

  private Instant now = Instant.parse("2026-03-02T09:00:00Z"); // a Monday

  private final EventStore<OrderEvent> store =
      EventStore.builder(test.database(), "orders", OrderEvent.class)
          .event("ItemAdded", ItemAdded.class)
          .event("Paid", Paid.class)
          .clock(() -> now)
          .build();
  private final Aggregate<Order, OrderEvent> orders =
      store.aggregate(new Order(0, false), Order::after);

  private void command(String id, Function<Order, List<OrderEvent>> command) {
    test.transaction(connection -> orders.update(connection, id, command));
  }

  @Test
  void whatDidThisOrderLookLikeOnTuesday() throws SQLException {
    DataSource dataSource = test.database();
    Connection connection = test.own(dataSource.getConnection());
    Instant tuesday = Instant.parse("2026-03-03T23:59:59Z");
    command("order-17", order -> order.add("book", 1_200));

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

  @Test
  void commandIsCheckedAgainstTheEvents() {
    command("order-17", order -> List.of(new ItemAdded("book", 1_200), new Paid()));

    assertThatIllegalStateException()
        .isThrownBy(() -> command("order-17", order -> order.add("pen", 300)));
  }

  @Test
  void twoReadModelsFollowTheSameEvents() {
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
    List.of(sales, unpaid).forEach(test::own);

    command("order-17", order -> order.add("book", 1_200));
    command("order-18", order -> order.add("book", 1_100));
    command("order-17", order -> List.of(new Paid()));

    assertThat(
            sales.awaitCaughtUp(Duration.ofMinutes(2))
                && unpaid.awaitCaughtUp(Duration.ofMinutes(2)))
        .isTrue();
    assertThat(test.number("SELECT sum(cents) FROM sales WHERE item = 'book'")).isEqualTo(2_300);
    assertThat(test.column("TABLE unpaid")).containsExactly("order-18");
  }

  @Test
  void changedReadModelIsRebuiltWhileOrdersArrive() {
    Projection old = test.own(sales(1, ""));
    command("bulk", order -> Collections.nCopies(1_200, new ItemAdded("nail", 1)));
    assertThat(old.awaitCaughtUp(Duration.ofMinutes(2))).isTrue();

    Projection changed = test.own(sales(2, ", 'EUR'"));
    List<Long> seen = new ArrayList<>();
    eventually(() -> {
      command("order-" + seen.size(), order -> order.add("book", 1));
      seen.add(test.number("SELECT count(*) FROM sales"));
      assertThat(old.status().state()).isEqualTo(ProjectionStatus.State.SUPERSEDED);
    });

    assertThat(changed.awaitCaughtUp(Duration.ofMinutes(2))).isTrue();
    assertThat(seen)
        .as("readers never see the model go back")
        .isSorted()
        .allMatch(count -> count >= 1_200);
    assertThat(test.number("SELECT count(*) FROM sales WHERE currency = 'EUR'"))
        .isEqualTo(1_200 + seen.size());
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
    Sql.update(connection, sql, values);
  }
}
