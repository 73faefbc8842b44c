package io.ashlar.examples.shop.contract;

/** The message that a pending payment has been completed. */
public record PaymentSettled(String orderId) {
  public static final String TOPIC = "payments";
}
