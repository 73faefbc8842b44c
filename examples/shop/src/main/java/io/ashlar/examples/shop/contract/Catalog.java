package io.ashlar.examples.shop.contract;

import io.ashlar.rpc.Idempotent;
import java.util.Optional;

/** Prices and stock, for the part that takes orders. */
public interface Catalog {
  /** The current name, unit price and stock of a product. */
  record Offer(String name, long priceCents, int stock) {}

  /** {@return the offer, or empty if the product does not exist} */
  @Idempotent
  Optional<Offer> offer(long productId);

  /**
   * Removes units from the stock, at most once for each reservation.
   *
   * @return false if too few are left
   */
  @Idempotent
  boolean reserve(String reservation, long productId, int quantity);

  /** Returns reserved units to the stock. A reservation that arrives later is rejected. */
  @Idempotent
  void release(String reservation, long productId, int quantity);

  /** Adds a unit to the stock, at most once for each key. */
  @Idempotent
  void restock(String key, long productId);
}
