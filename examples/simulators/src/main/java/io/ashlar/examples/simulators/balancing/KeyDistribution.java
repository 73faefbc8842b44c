package io.ashlar.examples.simulators.balancing;

import java.util.Arrays;

/**
 * The shares of the members of a placement, in relation to their weights: 1 means exactly the share
 * that corresponds to the weight. Immutable.
 */
public final class KeyDistribution {
  private final double[] shares;
  private final double[] relative;

  /**
   * Creates a distribution.
   *
   * @param shares the members' shares of all keys
   * @param expected the shares that correspond to their weights
   */
  KeyDistribution(double[] shares, double[] expected) {
    this.shares = shares;
    this.relative = new double[shares.length];
    Arrays.setAll(relative, index -> expected[index] == 0 ? 1 : shares[index] / expected[index]);
  }

  /**
   * {@return a member's share of all keys, from 0 to 1}
   *
   * @param index the member's index
   */
  public double share(int index) {
    return shares[index];
  }

  /**
   * Returns a member's share of all keys, divided by the share that corresponds to its weight.
   *
   * @param index the member's index
   * @return 1 for the exact share, and for members of weight 0
   */
  public double relative(int index) {
    return relative[index];
  }

  /**
   * {@return the standard deviation of the relative shares; 0 if all members have exactly the share
   * that corresponds to their weight}
   */
  public double deviation() {
    double squares = Arrays.stream(relative).map(part -> (part - 1) * (part - 1)).sum();
    return Math.sqrt(squares / relative.length);
  }

  /** {@return the largest relative share, at least 1} Provision every server for this load. */
  public double peak() {
    return Arrays.stream(relative).max().orElseThrow();
  }

  /** {@return the smallest relative share, from 0 to 1} */
  public double least() {
    return Arrays.stream(relative).min().orElseThrow();
  }
}
