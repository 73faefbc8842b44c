package io.ashlar.examples.shop.orders;

import static java.util.Objects.requireNonNull;

import io.ashlar.examples.shop.contract.Catalog;
import io.ashlar.examples.shop.contract.PaymentSettled;
import io.ashlar.examples.shop.contract.Payments;
import io.ashlar.examples.shop.orders.Steps.OrderCancelledException;
import io.ashlar.resilience.CallRejectedException;
import io.ashlar.resilience.Guard;
import io.ashlar.resilience.retry.Backoff;
import io.ashlar.sharding.metrics.ShardingMetrics;
import io.ashlar.sharding.transaction.Saga;
import io.ashlar.sharding.transaction.SagaState;
import io.ashlar.spring.InboxListener;
import io.ashlar.spring.guard.Guards;
import io.micrometer.core.instrument.MeterRegistry;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;
import org.springframework.transaction.annotation.Transactional;

/**
 * The saga of an order: reserve, pay, confirm. No transaction spans the three parts, so each step
 * is idempotent and has a compensation.
 *
 * <p>Only a cancellation in the order's history starts the compensations. Any other failure is an
 * outage and is retried, by whichever instance is alive.
 */
@Component
class Fulfilment implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Fulfilment.class);

  private final Catalog catalog;
  private final Payments payments;
  private final History history;
  private final Sales sales;
  private final JdbcTemplate jdbc;
  private final Steps steps;
  private final Saga saga;
  private final Guard inline;

  Fulfilment(
      Catalog catalog,
      Payments payments,
      History history,
      Sales sales,
      JdbcTemplate jdbc,
      Steps steps,
      OrdersPart.Settings settings,
      Guards guards,
      MeterRegistry meters)
      throws SQLException {
    this.catalog = catalog;
    this.payments = payments;
    this.history = history;
    this.sales = sales;
    this.jdbc = jdbc;
    this.steps = steps;
    inline = guards.get("inline-sagas");
    saga =
        Saga.builder(requireNonNull(jdbc.getDataSource()), "order")
            .remoteStep(
                "reserve",
                call -> steps.run("reserve", call, this::reserve),
                call -> steps.run("release", call, this::release))
            .waitingStep(
                "pay",
                settings.paymentCheck(),
                call -> steps.poll("pay", call, this::pay),
                call -> steps.run("refund", call, this::refund))
            .remoteStep(
                "confirm",
                call -> steps.run("confirm", call, order -> confirm(order.id())),
                call -> {})
            .retryIf(failure -> !(failure instanceof OrderCancelledException))
            .maxAttempts(Integer.MAX_VALUE)
            .backoff(Backoff.equalJitter(Duration.ofMillis(500), Duration.ofSeconds(10)))
            .build();
    ShardingMetrics.of(saga).bindTo(meters);
  }

  /** Stores an order and its saga in the caller's transaction. From then on it is accepted. */
  Order accept(OrderEvent.Placed order) {
    String payload = steps.payloadOf(order);
    jdbc.execute((Connection connection) -> saga.enlist(connection, order.id(), payload));
    return history.begin(order);
  }

  /**
   * Runs the saga in this thread if possible. Otherwise the background recovery runs it later. The
   * bulkhead keeps a slow payment provider from occupying all threads that serve requests.
   */
  void run(String id) {
    try {
      inline.run(() -> saga.run(id));
    } catch (CallRejectedException busy) {
      LOG.debug("Order {} is left to the recovery", id);
    } catch (SQLException e) {
      LOG.warn("Order {} will be continued later: {}", id, e.toString());
    }
  }

  /** Cancels an order unless it is confirmed, and returns its state. */
  @Transactional
  Order cancel(String id) {
    Order order = history.record(id, new OrderEvent.Cancelled("cancelled by the customer"));
    wake(id);
    return order;
  }

  @InboxListener(topic = PaymentSettled.TOPIC, group = "orders")
  void onPayment(PaymentSettled payment) {
    wake(payment.orderId());
  }

  /** Returns whether an order can no longer change. After a cancellation, a refund may follow. */
  boolean isFinished(String id) throws SQLException {
    return saga.status(id)
        .map(status ->
            status.state() == SagaState.COMPLETED || status.state() == SagaState.COMPENSATED)
        .orElse(true);
  }

  private void wake(String id) {
    jdbc.execute((Connection connection) -> saga.wake(connection, id));
  }

  private void reserve(OrderEvent.Placed order) {
    // A flash-sale order already took its unit in the transaction that accepted the order.
    boolean isReserved =
        !order.sale().isEmpty() || catalog.reserve(order.id(), order.productId(), order.quantity());
    String reason =
        order.quantity() == 1 ? "sold out" : "fewer than " + order.quantity() + " in stock";
    proceed(order.id(), isReserved ? new OrderEvent.Reserved() : new OrderEvent.Cancelled(reason));
  }

  private void release(OrderEvent.Placed order) {
    if (order.sale().isEmpty()) {
      catalog.release(order.id(), order.productId(), order.quantity());
    } else {
      sales.giveBack(order.sale(), order.id());
    }
  }

  private boolean pay(OrderEvent.Placed order) {
    Payments.Payment payment = payments.pay(order.id(), order.cents(), order.method());
    if (payment.status() == Payments.Status.PAID) {
      return true;
    }
    OrderEvent event;
    if (payment.status() != Payments.Status.PENDING) {
      event = new OrderEvent.Cancelled("payment declined");
    } else if (Instant.now().isAfter(order.payBy())) {
      event = new OrderEvent.Cancelled("not paid in time");
    } else {
      event = new OrderEvent.PaymentRequested(payment.url());
    }
    return proceed(order.id(), event).status() == Order.Status.CONFIRMED;
  }

  private void refund(OrderEvent.Placed order) {
    long cents = payments.refund(order.id());
    if (cents > 0) {
      history.record(order.id(), new OrderEvent.Refunded(cents));
    }
  }

  private void confirm(String id) {
    proceed(id, new OrderEvent.Paid(), new OrderEvent.Confirmed());
  }

  /** Records events, and starts the compensations if the order is cancelled now. */
  private Order proceed(String id, OrderEvent... events) {
    Order order = history.record(id, events);
    if (order.status() == Order.Status.CANCELLED) {
      throw new OrderCancelledException();
    }
    return order;
  }

  @Override
  public void close() {
    saga.close();
  }
}
