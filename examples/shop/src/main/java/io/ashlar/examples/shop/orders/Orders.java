package io.ashlar.examples.shop.orders;

import io.ashlar.examples.shop.contract.Catalog;
import io.ashlar.examples.shop.contract.Payments;
import io.ashlar.examples.shop.platform.Money;
import io.ashlar.examples.shop.platform.Problems;
import io.ashlar.spring.Guarded;
import io.swagger.v3.oas.annotations.media.Schema;
import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.Min;
import jakarta.validation.constraints.NotNull;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;
import org.springframework.http.HttpStatus;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Service;
import org.springframework.transaction.support.TransactionTemplate;

/** Places orders exactly once for each idempotency key, and guards their ownership. */
@Service
class Orders {
  /**
   * The fields that a client may set.
   *
   * @param priceCents the unit price that the customer has seen. It must equal the catalog's price
   */
  @Schema(name = "OrderInput")
  record Input(
      long productId,
      long priceCents,
      @Min(1) @Max(100) int quantity,
      @NotNull Payments.Method paymentMethod) {
    String fingerprint() {
      return productId + " " + priceCents + " " + quantity + " " + paymentMethod;
    }
  }

  /** An order, and whether an earlier request has created it. */
  record Placement(Order order, boolean isReplay) {}

  private record Request(String fingerprint, String orderId) {}

  private final Catalog catalog;
  private final Fulfilment fulfilment;
  private final History history;
  private final JdbcClient jdbc;
  private final TransactionTemplate transactions;
  private final Duration payWithin;

  Orders(
      Catalog catalog,
      Fulfilment fulfilment,
      History history,
      JdbcClient jdbc,
      TransactionTemplate transactions,
      OrdersPart.Settings settings) {
    this.catalog = catalog;
    this.fulfilment = fulfilment;
    this.history = history;
    this.jdbc = jdbc;
    this.transactions = transactions;
    payWithin = settings.payWithin();
  }

  @Guarded(value = "orders", key = "#customer")
  public Placement place(String customer, String key, Input input) {
    // Look for an earlier request first, so that a retry succeeds even if the product is gone or
    // the catalog is down.
    Optional<Placement> earlier = replay(customer, key, input);
    if (earlier.isPresent()) {
      return earlier.get();
    }
    Catalog.Offer offer = offer(input.productId());
    if (offer.priceCents() != input.priceCents()) {
      throw Problems.of(
          HttpStatus.CONFLICT,
          "The price is " + Money.format(offer.priceCents()) + " now. No order was placed.");
    }
    OrderEvent.Placed order =
        new OrderEvent.Placed(
            UUID.randomUUID().toString(),
            customer,
            input.productId(),
            offer.name(),
            input.quantity(),
            offer.priceCents() * input.quantity(),
            input.paymentMethod(),
            Instant.now().plus(payWithin),
            "");
    if (!transactions.execute(transaction -> acceptOnce(key, input, order))) {
      return replay(customer, key, input).orElseThrow();
    }
    fulfilment.run(order.id());
    return new Placement(history.load(order.id()), false);
  }

  /**
   * The key, the order and its saga commit together. A concurrent request with the same key waits
   * at the primary key for this transaction, and then inserts nothing.
   */
  private boolean acceptOnce(String key, Input input, OrderEvent.Placed order) {
    int rows =
        jdbc.sql("INSERT INTO order_request VALUES (?, ?, ?, ?) ON CONFLICT DO NOTHING")
            .params(order.customer(), key, input.fingerprint(), order.id())
            .update();
    if (rows == 1) {
      fulfilment.accept(order);
    }
    return rows == 1;
  }

  /**
   * Returns the result of an earlier request with this key. It reads with an update that changes
   * nothing, because the commit of an update waits for the replica. A plain query on a restarted
   * primary could return an order that the replica lacks, and that a failover would lose.
   */
  private Optional<Placement> replay(String customer, String key, Input input) {
    Optional<Request> request =
        jdbc.sql(
                "UPDATE order_request SET key = key WHERE customer = ? AND key = ? RETURNING fingerprint, order_id")
            .params(customer, key)
            .query((row, number) -> new Request(row.getString(1), row.getString(2)))
            .optional();
    if (request.isPresent() && !request.get().fingerprint().equals(input.fingerprint())) {
      throw Problems.of(
          HttpStatus.UNPROCESSABLE_CONTENT,
          "This form or Idempotency-Key has already placed a different order.");
    }
    return request.map(known -> new Placement(history.load(known.orderId()), true));
  }

  /**
   * Rejects a new order that exceeds the stock, so that a form can show the reason. Only the saga's
   * reservation is binding.
   */
  public void checkStock(String customer, String key, Input input) {
    if (replay(customer, key, input).isEmpty()) {
      int stock = offer(input.productId()).stock();
      // The first click of a double click may have taken the units meanwhile.
      if (stock < input.quantity() && replay(customer, key, input).isEmpty()) {
        String reason =
            stock == 0 ? "This product is sold out." : "The shop has only " + stock + " in stock.";
        throw Problems.of(HttpStatus.CONFLICT, reason + " No order was placed.");
      }
    }
  }

  public Catalog.Offer offer(long productId) {
    return catalog
        .offer(productId)
        .orElseThrow(
            () -> Problems.invalid("productId", "names a product that the shop does not sell"));
  }

  /**
   * Returns an order of this customer. Another customer's order is a 404, so ids cannot be probed.
   */
  public Order get(String customer, UUID id) {
    Order order = history.load(id.toString());
    if (!order.customer().equals(customer)) {
      throw Problems.of(HttpStatus.NOT_FOUND, "There is no order " + id + ".");
    }
    return order;
  }

  public Order cancel(String customer, UUID id) {
    Order order = fulfilment.cancel(get(customer, id).id());
    if (order.status() != Order.Status.CANCELLED) {
      throw Problems.of(HttpStatus.CONFLICT, "The order is already confirmed.");
    }
    return order;
  }
}
