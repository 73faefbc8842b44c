package io.ashlar.capacity.planner.expression;

/**
 * A number with its dimension.
 *
 * @param value in base units: bytes, seconds, currency
 * @param dimension what it measures
 */
public record Quantity(double value, Dimension dimension) {

  /** {@return another value of the same dimension} */
  public Quantity with(double other) {
    return new Quantity(other, dimension);
  }
}
