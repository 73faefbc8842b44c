package io.ashlar.capacity.scalability;

/**
 * A 95 % confidence interval.
 *
 * @param low lower end; negative infinity if the measurements allow no interval
 * @param high upper end; infinite if it has no bound
 */
public record Interval(double low, double high) {}
