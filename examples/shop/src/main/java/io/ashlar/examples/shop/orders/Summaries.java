package io.ashlar.examples.shop.orders;

import io.ashlar.examples.shop.platform.Cursor;
import io.ashlar.examples.shop.platform.Money;
import io.ashlar.examples.shop.platform.Page;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Repository;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

/** The read model for lists of orders. It follows the events, usually within 100 ms. */
@Repository
class Summaries implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Summaries.class);
  private static final String NEWEST_FIRST = "-number";

  /** An order in a list. Its number is the {@code seq} of its first event. */
  record Summary(
      long number, String id, String productName, int quantity, long cents, Order.Status status) {
    String total() {
      return Money.format(cents);
    }
  }

  private final JdbcClient jdbc;
  private final JdbcTemplate table;
  private final EventStore events;
  private final TransactionTemplate transaction;
  private final ScheduledExecutorService projector =
      Executors.newSingleThreadScheduledExecutor(work -> new Thread(work, "order-summaries"));

  /** Confined to the projector's thread. */
  private boolean isFailing;

  Summaries(
      JdbcClient jdbc, JdbcTemplate table, EventStore events, TransactionTemplate transaction) {
    this.jdbc = jdbc;
    this.table = table;
    this.events = events;
    this.transaction = transaction;
    Object _ = projector.scheduleWithFixedDelay(this::catchUp, 100, 100, TimeUnit.MILLISECONDS);
  }

  private void catchUp() {
    try {
      boolean hasMore = true;
      while (hasMore) {
        hasMore = Boolean.TRUE.equals(transaction.execute(status -> events.project(this::apply)));
      }
      isFailing = false;
    } catch (RuntimeException e) {
      if (!isFailing && !projector.isShutdown()) {
        LOG.warn("The lists of orders fall behind until this failure ends", e);
      }
      isFailing = true;
    }
  }

  private void apply(EventStore.Recorded recorded) {
    Order order = Order.NONE.after(recorded.event());
    if (recorded.event() instanceof OrderEvent.Placed) {
      table.update(
          "INSERT INTO order_summary VALUES (?, ?, ?, ?, ?, ?, 'PLACED')",
          recorded.seq(),
          order.id(),
          order.customer(),
          order.productName(),
          order.quantity(),
          order.cents());
    } else if (order.status() != Order.Status.PLACED) {
      table.update(
          "UPDATE order_summary SET status = ? WHERE id = ?",
          order.status().name(),
          recorded.orderId());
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
    projector.shutdownNow();
  }
}
