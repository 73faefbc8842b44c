package io.ashlar.loadbalancer.hash;

import java.util.Objects;

/**
 * A member of a placement.
 *
 * @param id identifies the member: placements depend on ids and weights only, so a member that
 *     returns with its old id gets its old keys, even with a different address
 * @param weight its share of the keys in relation to the others, from 0 to 65,535; with 0 it owns
 *     no keys
 * @param value the result of lookups
 * @param <T> type of the value
 */
public record KeyOwner<T>(String id, double weight, T value) {
  private static final double MAX_WEIGHT = 65_535;

  /**
   * Checks the weight.
   *
   * @throws IllegalArgumentException if the weight is out of range
   */
  public KeyOwner {
    Objects.requireNonNull(id, "id");
    Objects.requireNonNull(value, "value");
    if (!(weight >= 0 && weight <= MAX_WEIGHT)) {
      throw new IllegalArgumentException(
          "weight=" + weight + " of " + id + ", must be from 0 to " + MAX_WEIGHT);
    }
  }
}
