package io.ashlar.examples.shop.orders;

import io.ashlar.examples.shop.contract.Catalog;
import io.ashlar.examples.shop.contract.Payments;
import io.ashlar.examples.shop.platform.Problems;
import io.ashlar.resilience.Guard;
import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.spring.Guarded;
import io.ashlar.spring.guard.Guards;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.DataAccessException;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.http.HttpStatus;
import org.springframework.stereotype.Service;
import org.springframework.transaction.support.TransactionTemplate;

/** Sells a small number of units to many buyers. {@code docs/flash-sale.md} explains the design. */
@Service
class FlashSales {
  private final Sales sales;
  private final SaleGate gate;
  private final Catalog catalog;
  private final Fulfilment fulfilment;
  private final History history;
  private final TransactionTemplate transactions;
  private final Bulkhead shedder;
  private final Guard withoutGate;

  FlashSales(
      Sales sales,
      SaleGate gate,
      Catalog catalog,
      Fulfilment fulfilment,
      History history,
      TransactionTemplate transactions,
      Bulkhead shedder,
      Guards guards) {
    this.sales = sales;
    this.gate = gate;
    this.catalog = catalog;
    this.fulfilment = fulfilment;
    this.history = history;
    this.transactions = transactions;
    this.shedder = shedder;
    withoutGate = guards.get("sale-without-redis");
  }

  /** Moves units from the catalog to a new sale. After a failure, repeat the same call. */
  public Sale open(String id, String productName, Sale.Input input) {
    if (sales.find(id).isEmpty()) {
      String reservation = "sale " + id + " " + input;
      if (!catalog.reserve(reservation, input.productId(), input.units())) {
        throw Problems.invalid("units", "exceeds the stock");
      }
      sales.create(
          new Sale(
              id,
              input.productId(),
              productName,
              input.units(),
              input.priceCents(),
              input.payWithinSeconds()));
      if (!sales.get(id).input().equals(input)) { // A concurrent request has taken the id.
        catalog.release(reservation, input.productId(), input.units());
      }
    }
    Sale sale = sales.get(id);
    if (!sale.input().equals(input)) {
      throw Problems.of(HttpStatus.CONFLICT, "This sale exists with other terms.");
    }
    return sale;
  }

  /** Returns the buyer's committed order, or empty if no unit is free. Idempotent for a buyer. */
  @Guarded(value = "sale", key = "#buyer")
  public Optional<Orders.Placement> buy(String id, String buyer, Payments.Method method) {
    Sale sale = sales.get(id);
    boolean isAdmitted;
    try {
      isAdmitted = gate.admit(sale, buyer);
    } catch (DataAccessException redisIsDown) {
      return withoutGate.call(() -> commit(sale, buyer, method));
    }
    return isAdmitted ? commit(sale, buyer, method) : Optional.empty();
  }

  /**
   * Takes a unit and stores the order. The background recovery runs the saga later, so that
   * payments do not compete with the peak load.
   */
  private Optional<Orders.Placement> commit(Sale sale, String buyer, Payments.Method method) {
    Instant payBy = Instant.now().plusSeconds(sale.payWithinSeconds());
    OrderEvent.Placed order =
        new OrderEvent.Placed(
            UUID.randomUUID().toString(),
            buyer,
            sale.productId(),
            sale.productName(),
            1,
            sale.priceCents(),
            method,
            payBy,
            sale.id());
    try {
      Optional<Order> accepted =
          transactions.execute(transaction ->
              sales.take(sale.id(), buyer, order.id())
                  ? Optional.of(fulfilment.accept(order))
                  : Optional.empty());
      if (accepted.isPresent()) {
        return Optional.of(new Orders.Placement(accepted.get(), false));
      }
    } catch (DuplicateKeyException repeated) {
      // The buyer already has a unit, so the earlier order is returned below.
    }
    Optional<Order> earlier = sales.orderOf(sale.id(), buyer).map(history::load);
    if (earlier.isPresent() && earlier.get().status() == Order.Status.CANCELLED) {
      // Its saga frees the unit only after the refund, which can take long.
      sales.giveBack(sale.id(), earlier.get().id());
      return commit(sale, buyer, method);
    }
    return earlier.map(placed -> new Orders.Placement(placed, true));
  }

  /**
   * Returns the free units, or null during an overload or an outage. The page is then shown without
   * the number.
   */
  public @Nullable Long left(Sale sale) {
    try {
      return shedder.isOverloaded() ? null : gate.left(sale);
    } catch (DataAccessException outage) {
      return null;
    }
  }
}
