package io.ashlar.examples.shop.orders;

import io.ashlar.examples.shop.platform.Money;
import io.swagger.v3.oas.annotations.media.Schema;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The state of an order, derived from its events.
 *
 * @param paymentUrl where the customer pays, while the order awaits its payment
 * @param reason why it was cancelled
 * @param refundedCents the money that was returned after the cancellation
 */
record Order(
    String id,
    String customer,
    long productId,
    String productName,
    int quantity,
    long cents,
    Status status,
    @Schema(types = {"string", "null"}) @Nullable String paymentUrl,
    @Schema(types = {"string", "null"}) @Nullable String reason,
    long refundedCents) {

  /** The state before the first event. */
  static final Order NONE = new Order("", "", 0, "", 0, 0, Status.PLACED, null, null, 0);

  /** The stages of an order. The last two are final. */
  enum Status {
    PLACED,
    RESERVED,
    AWAITING_PAYMENT,
    CONFIRMED,
    CANCELLED;

    boolean open() {
      return this != CONFIRMED && this != CANCELLED;
    }

    String label() {
      return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
  }

  /**
   * Returns whether an event is valid in the current state. An invalid event is a duplicate, or has
   * lost a race.
   */
  boolean accepts(OrderEvent event) {
    if (event instanceof OrderEvent.Reserved) {
      return status == Status.PLACED;
    } else if (event instanceof OrderEvent.Refunded) {
      return status == Status.CANCELLED && refundedCents == 0;
    }
    return event instanceof OrderEvent.PaymentRequested ? status == Status.RESERVED : status.open();
  }

  Order after(OrderEvent event) {
    return switch (event) {
      case OrderEvent.Placed placed ->
          new Order(
              placed.id(),
              placed.customer(),
              placed.productId(),
              placed.productName(),
              placed.quantity(),
              placed.cents(),
              Status.PLACED,
              null,
              null,
              0);
      case OrderEvent.Reserved _ -> with(Status.RESERVED, null, null);
      case OrderEvent.PaymentRequested request ->
          with(Status.AWAITING_PAYMENT, request.url(), null);
      case OrderEvent.Confirmed _ -> with(Status.CONFIRMED, null, null);
      case OrderEvent.Cancelled cancellation -> with(Status.CANCELLED, null, cancellation.reason());
      case OrderEvent.Refunded refund ->
          new Order(
              id,
              customer,
              productId,
              productName,
              quantity,
              cents,
              status,
              null,
              reason,
              refund.cents());
      case OrderEvent.Paid _ -> this;
    };
  }

  private Order with(Status next, @Nullable String url, @Nullable String why) {
    return new Order(
        id, customer, productId, productName, quantity, cents, next, url, why, refundedCents);
  }

  String total() {
    return Money.format(cents);
  }

  /** Returns the refunded amount, or an empty string. */
  String refund() {
    return refundedCents == 0 ? "" : Money.format(refundedCents);
  }
}
