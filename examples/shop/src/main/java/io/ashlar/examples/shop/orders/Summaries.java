package io.ashlar.examples.shop.orders;

import io.ashlar.examples.shop.platform.Cursor;
import io.ashlar.examples.shop.platform.Money;
import io.ashlar.examples.shop.platform.Page;
import io.ashlar.messaging.event.Projection;
import io.ashlar.messaging.event.RecordedEvent;
import io.ashlar.messaging.metrics.MessagingMetrics;
import io.micrometer.core.instrument.MeterRegistry;
import java.sql.Connection;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.stereotype.Repository;
import org.springframework.transaction.annotation.Transactional;

/** The read model for lists of orders. It follows the events, usually within 100 ms. */
@Repository
class Summaries implements AutoCloseable {
  private static final String NEWEST_FIRST = "-number";

  /** An order in a list. Its number is the position of its first event. */
  record Summary(
      long number, String id, String productName, int quantity, long cents, Order.Status status) {
    String total() {
      return Money.format(cents);
    }
  }

  private final JdbcClient jdbc;
  private final Projection projection;

  Summaries(JdbcClient jdbc, History history, MeterRegistry meters) {
    this.jdbc = jdbc;
    projection = history.project("summaries", Summaries::apply);
    MessagingMetrics.of(projection).bindTo(meters);
  }

  /** Writes through the projection's connection, so that the row commits with its position. */
  private static void apply(Connection connection, RecordedEvent<OrderEvent> recorded) {
    JdbcTemplate table = new JdbcTemplate(new SingleConnectionDataSource(connection, true));
    Order order = Order.NONE.after(recorded.event());
    if (recorded.event() instanceof OrderEvent.Placed) {
      table.update(
          "INSERT INTO order_summary VALUES (?, ?, ?, ?, ?, ?, 'PLACED')",
          recorded.position(),
          order.id(),
          order.customer(),
          order.productName(),
          order.quantity(),
          order.cents());
    } else if (order.status() != Order.Status.PLACED) {
      table.update(
          "UPDATE order_summary SET status = ? WHERE id = ?",
          order.status().name(),
          recorded.stream());
    }
  }

  /** Returns a customer's orders, the newest first. A replica serves this query if there is one. */
  @Transactional(readOnly = true)
  Page<Summary> list(
      String customer, Order.@Nullable Status status, int limit, @Nullable String cursor) {
    long before = cursor == null ? Long.MAX_VALUE : Cursor.decode(cursor, NEWEST_FIRST).id();
    List<Summary> rows =
        jdbc.sql(
                "SELECT * FROM order_summary WHERE customer = ? AND number < ? AND status LIKE ? ORDER BY number DESC LIMIT ?")
            .params(customer, before, status == null ? "%" : status.name(), limit + 1)
            .query(Summary.class)
            .list();
    return Page.of(rows, limit, last -> new Cursor(NEWEST_FIRST, last.number(), ""));
  }

  @Override
  public void close() {
    projection.close();
  }
}
