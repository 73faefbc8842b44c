package io.ashlar.benchmarks.codec;

import java.io.Serializable;

/** A typical record of six fields. MVStore writes it with Java serialization. */
public record Customer(
    long id, String name, String email, int orders, double balance, boolean active)
    implements Serializable {
  /** Returns the customer with an id. */
  public static Customer of(long id) {
    return new Customer(id, "Customer " + id, "customer" + id + "@example.org", 36, 1234.5, true);
  }
}
