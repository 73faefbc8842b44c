package io.ashlar.examples.shop.orders;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.stereotype.Component;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * The business meters and the log lines of orders. All counters start at zero, and count only after
 * the commit. A crash loses the counts since the last scrape, so they are not for accounting.
 */
@Component
class OrderMeters {
  private static final Logger LOG = LoggerFactory.getLogger(OrderMeters.class);

  private final Counter placed;
  private final Counter confirmed;
  private final Counter cancelled;
  private final Counter revenue;
  private final Counter abandoned;
  private final Counter retries;

  OrderMeters(MeterRegistry meters) {
    placed = meters.counter("shop.orders", "status", "placed");
    confirmed = meters.counter("shop.orders", "status", "confirmed");
    cancelled = meters.counter("shop.orders", "status", "cancelled");
    revenue = Counter.builder("shop.revenue").baseUnit("dollars").register(meters);
    abandoned = meters.counter("shop.payments.abandoned");
    retries = meters.counter("shop.orders.retries");
  }

  void onPlaced(Order order) {
    afterCommit(order, "Order placed", placed::increment);
  }

  void onChange(Order.Status before, Order order) {
    if (order.status() == Order.Status.CONFIRMED) {
      afterCommit(
          order,
          "Order confirmed",
          () -> {
            confirmed.increment();
            revenue.increment(order.cents() / 100.0);
          });
    } else if (order.status() == Order.Status.CANCELLED) {
      afterCommit(
          order,
          "Order cancelled",
          () -> {
            cancelled.increment();
            abandoned.increment(before == Order.Status.AWAITING_PAYMENT ? 1 : 0);
          });
    }
  }

  void onRetry(String orderId, String step, RuntimeException failure) {
    retries.increment();
    LOG.atWarn()
        .addKeyValue("order", orderId)
        .addKeyValue("step", step)
        .addKeyValue("cause", failure)
        .log("A step of an order will be retried");
  }

  private static void afterCommit(Order order, String message, Runnable count) {
    TransactionSynchronizationManager.registerSynchronization(
        new TransactionSynchronization() {
          @Override
          public void afterCommit() {
            count.run();
            LOG.atInfo()
                .addKeyValue("order", order.id())
                .addKeyValue("cents", order.cents())
                .log(message);
          }
        });
  }
}
