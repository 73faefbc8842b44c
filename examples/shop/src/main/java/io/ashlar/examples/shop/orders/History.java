package io.ashlar.examples.shop.orders;

import static java.util.Objects.requireNonNull;

import io.ashlar.examples.shop.contract.OrderChanged;
import io.ashlar.messaging.event.Aggregate;
import io.ashlar.messaging.event.EventHandler;
import io.ashlar.messaging.event.EventStore;
import io.ashlar.messaging.event.Projection;
import io.ashlar.spring.messaging.TransactionalOutbox;
import java.sql.Connection;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import javax.sql.DataSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Repository;
import org.springframework.transaction.annotation.Transactional;

/**
 * The event streams of all orders. They are the truth, and they settle races: of a confirmation and
 * a cancellation at the same version, only one is stored.
 */
@Repository
class History {
  private static final DateTimeFormatter CLOCK =
      DateTimeFormatter.ofPattern("MMM d, HH:mm 'UTC'", Locale.US).withZone(ZoneOffset.UTC);

  /** An event as clients see it. */
  record Entry(long version, Instant time, String type) {
    String label() {
      return type.replaceAll("(?<=.)([A-Z])", " $1");
    }

    String clock() {
      return CLOCK.format(time);
    }
  }

  private final JdbcTemplate jdbc;
  private final TransactionalOutbox outbox;
  private final OrderMeters meters;
  private final EventStore<OrderEvent> store;
  private final Aggregate<Order, OrderEvent> orders;

  History(JdbcTemplate jdbc, DataSource database, TransactionalOutbox outbox, OrderMeters meters) {
    this.meters = meters;
    this.jdbc = jdbc;
    this.outbox = outbox;
    store =
        EventStore.builder(database, "orders", OrderEvent.class)
            .event("Placed", OrderEvent.Placed.class)
            .event("Reserved", OrderEvent.Reserved.class)
            .event("PaymentRequested", OrderEvent.PaymentRequested.class)
            .event("Paid", OrderEvent.Paid.class)
            .event("Confirmed", OrderEvent.Confirmed.class)
            .event("Cancelled", OrderEvent.Cancelled.class)
            .build();
    orders = store.aggregate(Order.NONE, Order::after).withMaxAttempts(10);
  }

  /** Begins a stream in the caller's transaction. */
  Order begin(OrderEvent.Placed placed) {
    jdbc.execute(
        (Connection connection) -> store.append(connection, placed.id(), 0, List.of(placed)));
    Order order = Order.NONE.after(placed);
    meters.onPlaced(order);
    return order;
  }

  /** Appends events if the order accepts them, announces the change, and returns the new state. */
  @Transactional
  Order record(String id, OrderEvent... events) {
    AtomicBoolean isAccepted = new AtomicBoolean();
    AtomicReference<Order.Status> previous = new AtomicReference<>();
    Function<Order, List<OrderEvent>> decide =
        before -> {
          isAccepted.set(before.accepts(events[0]));
          previous.set(before.status());
          return isAccepted.get() ? List.of(events) : List.of();
        };
    Order order =
        jdbc.execute((Connection connection) -> orders.update(connection, id, decide).state());
    if (isAccepted.get()) {
      meters.onChange(requireNonNull(previous.get()), order);
      switch (order.status()) {
        case AWAITING_PAYMENT -> announce(order, OrderChanged.Kind.PAYMENT_DUE);
        case CONFIRMED -> announce(order, OrderChanged.Kind.CONFIRMED);
        case CANCELLED -> announce(order, OrderChanged.Kind.CANCELLED);
        case PLACED, RESERVED -> {}
      }
    }
    return order;
  }

  private void announce(Order order, OrderChanged.Kind kind) {
    String items = order.quantity() + " x " + order.productName();
    outbox.send(
        OrderChanged.TOPIC,
        order.id(),
        new OrderChanged(order.id(), order.customer(), kind, items));
  }

  /** Returns the current state, or {@link Order#NONE}. */
  Order load(String id) {
    return jdbc.execute((Connection connection) -> orders.load(connection, id).state());
  }

  List<Entry> entries(String id) {
    return jdbc.execute((Connection connection) -> store.read(connection, id)).stream()
        .map(recorded ->
            new Entry(
                recorded.version(),
                recorded.recordedAt(),
                recorded.event().getClass().getSimpleName()))
        .toList();
  }

  Projection project(String name, EventHandler<OrderEvent> handler) {
    return store.projection(name, 1).build(handler);
  }
}
