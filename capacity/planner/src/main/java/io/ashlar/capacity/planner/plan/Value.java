package io.ashlar.capacity.planner.plan;

import io.ashlar.capacity.planner.expression.Quantity;

/**
 * An entry with its value.
 *
 * @param entry the input or result
 * @param quantity its value in base units
 * @param shown its value for readers
 */
public record Value(Entry entry, Quantity quantity, DisplayValue shown) {}
