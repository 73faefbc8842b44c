package io.ashlar.examples.shop.orders;

import io.ashlar.examples.shop.contract.Payments;
import java.time.Instant;

/** Something that has happened to an order. Events are stored, and are never changed. */
sealed interface OrderEvent {
  /**
   * The first event, and the payload of the saga.
   *
   * @param cents the total, which comes from the catalog or the sale and never from the client
   * @param sale the flash sale that supplies the unit, or empty if the catalog does
   */
  record Placed(
      String id,
      String customer,
      long productId,
      String productName,
      int quantity,
      long cents,
      Payments.Method method,
      Instant payBy,
      String sale)
      implements OrderEvent {}

  record Reserved() implements OrderEvent {}

  record PaymentRequested(String url) implements OrderEvent {}

  record Paid() implements OrderEvent {}

  record Confirmed() implements OrderEvent {}

  record Cancelled(String reason) implements OrderEvent {}

  record Refunded(long cents) implements OrderEvent {}
}
