package io.ashlar.examples.shop.orders;

import io.ashlar.examples.shop.contract.OrderChanged;
import io.ashlar.spring.messaging.TransactionalOutbox;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import org.springframework.stereotype.Repository;
import org.springframework.transaction.annotation.Transactional;

/**
 * The event streams of all orders. They are the source of truth, and they resolve races: if a
 * confirmation and a cancellation are appended at the same version, only one is stored.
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

  private final EventStore store;
  private final TransactionalOutbox outbox;
  private final OrderMeters meters;

  History(EventStore store, TransactionalOutbox outbox, OrderMeters meters) {
    this.store = store;
    this.outbox = outbox;
    this.meters = meters;
  }

  /** Begins a stream in the caller's transaction. */
  Order begin(OrderEvent.Placed placed) {
    if (!store.append(placed.id(), 0, List.of(placed))) {
      throw new IllegalStateException("the order " + placed.id() + " exists already");
    }
    Order order = Order.NONE.after(placed);
    meters.onPlaced(order);
    return order;
  }

  /** Appends events if the order accepts them, announces the change, and returns the new state. */
  @Transactional
  Order record(String id, OrderEvent... events) {
    // Each conflict means that the order has another event, and an order has only a few.
    while (true) {
      List<EventStore.Recorded> past = store.load(id);
      Order before = replay(past);
      if (!before.accepts(events[0])) {
        return before;
      } else if (store.append(id, past.size(), List.of(events))) {
        Order order = load(id);
        if (order.status() != before.status()) {
          meters.onChange(before.status(), order);
          announce(order);
        }
        return order;
      }
    }
  }

  private static Order replay(List<EventStore.Recorded> events) {
    Order order = Order.NONE;
    for (EventStore.Recorded recorded : events) {
      order = order.after(recorded.event());
    }
    return order;
  }

  private void announce(Order order) {
    switch (order.status()) {
      case AWAITING_PAYMENT -> announce(order, OrderChanged.Kind.PAYMENT_DUE);
      case CONFIRMED -> announce(order, OrderChanged.Kind.CONFIRMED);
      case CANCELLED -> announce(order, OrderChanged.Kind.CANCELLED);
      case PLACED, RESERVED -> {}
    }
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
    return replay(store.load(id));
  }

  /** Returns the time until which an order can be paid, as a page shows it. */
  String payBy(String id) {
    return CLOCK.format(((OrderEvent.Placed) store.load(id).get(0).event()).payBy());
  }

  List<Entry> entries(String id) {
    return store.load(id).stream()
        .map(recorded ->
            new Entry(
                recorded.version(), recorded.time(), recorded.event().getClass().getSimpleName()))
        .toList();
  }
}
