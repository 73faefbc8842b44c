package io.ashlar.capacity.planner;

/**
 * One bar of a tornado chart: the effect of an uncertain input on a result, with all other inputs
 * at their median. The numbers are in the unit in which the model shows the result.
 *
 * @param input name of the input
 * @param atLow the result with the input at its 5th percentile
 * @param atHigh the result with the input at its 95th percentile
 */
public record Sensitivity(String input, double atLow, double atHigh) {}
