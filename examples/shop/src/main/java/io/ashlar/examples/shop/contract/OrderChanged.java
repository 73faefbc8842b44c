package io.ashlar.examples.shop.contract;

/**
 * The message that an order has reached a state which matters to its customer.
 *
 * @param customer the mail address
 * @param items such as "2 x Studio Headphones"
 */
public record OrderChanged(String orderId, String customer, Kind kind, String items) {
  public static final String TOPIC = "orders";

  /** The new state. */
  public enum Kind {
    PAYMENT_DUE,
    CONFIRMED,
    CANCELLED
  }
}
