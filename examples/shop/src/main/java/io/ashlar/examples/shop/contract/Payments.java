package io.ashlar.examples.shop.contract;

import io.ashlar.rpc.Idempotent;

/** Collects and refunds the money for orders. */
public interface Payments {
  /** The ways to pay. A card is charged immediately; a transfer is reported by a webhook. */
  enum Method {
    CARD,
    TRANSFER,
    /** The provider's test card, which is always declined. */
    DECLINED_CARD
  }

  /** The state of a payment. */
  enum Status {
    PENDING,
    PAID,
    DECLINED,
    REFUNDED
  }

  /** A payment, and the provider's page on which the customer completes it. */
  record Payment(Status status, String url) {}

  /** Charges an order once, and returns the current state of its payment. */
  @Idempotent
  Payment pay(String orderId, long cents, Method method);

  /** Refunds a payment and returns its cents, or prevents a later payment and returns 0. */
  @Idempotent
  long refund(String orderId);
}
