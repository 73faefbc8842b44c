/**
 * Capacity planning: quantities that carry their units, and the arithmetic of an estimate.
 *
 * <p>Values are {@link io.ashlar.capacity.DataSize}, {@link io.ashlar.capacity.DataRate}, {@link
 * io.ashlar.capacity.Rate}, {@link io.ashlar.capacity.Money} and {@link
 * io.ashlar.capacity.Percent}; the calculators are {@link io.ashlar.capacity.Traffic}, {@link
 * io.ashlar.capacity.LittlesLaw}, {@link io.ashlar.capacity.Storage}, {@link
 * io.ashlar.capacity.Fleet} and {@link io.ashlar.capacity.PercentileEstimator}.
 *
 * <p>All types are immutable. Numbers must be finite and, unless a method says otherwise, not
 * negative. All methods reject other values with an {@link java.lang.IllegalArgumentException} that
 * names them.
 */
@NullMarked
package io.ashlar.capacity;

import org.jspecify.annotations.NullMarked;
