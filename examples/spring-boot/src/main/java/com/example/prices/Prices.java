package com.example.prices;

/** The remote interface. */
public interface Prices {
  /** Returns the price in cents, after some milliseconds of simulated work. */
  int cents(String item, int workMillis);
}
