package io.ashlar.resilience.redis;

/** The result of an attempt to buy an item in a {@link FlashSale}. */
public enum Purchase {
  // The script returns the ordinal.

  /** The buyer has a piece now. */
  SOLD,

  /** The buyer had one before and keeps it; another one there is not. */
  ALREADY_BOUGHT,

  /** All are sold. One may come back. */
  SOLD_OUT,

  /** The sale has not been opened, or is over. */
  CLOSED
}
