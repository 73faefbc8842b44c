package io.ashlar.loadbalancer.policy;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Weights as turns of a cycle of limited length.
 *
 * <p>If exact weights would need a longer cycle, they are scaled, and each member gets the whole
 * part of its turns. The fractions add up to some more turns, which the members share: the n-th
 * shared turn goes to the member in whose fraction n times the golden ratio falls (a
 * low-discrepancy sequence). So a weight of 1 among thousands of heavy members still gets exactly
 * its share.
 */
final class ScaledWeights {
  /** 2^64 divided by the golden ratio. */
  private static final long GOLDEN = 0x9E3779B97F4A7C15L;

  /** By place, the whole turns. The shared turns follow as one more place, if there are any. */
  final int[] turns;

  /** By place, the sum of the fractions up to it. */
  private final double[] fractions;

  ScaledWeights(int[] weights, int maxTurns) {
    int divisor = 0;
    long sum = 0;
    for (int weight : weights) {
      divisor = greatestDivisor(weight, divisor);
      sum += weight;
    }
    long length = sum == 0 ? 0 : Math.min(sum / divisor, maxTurns);
    int[] whole = new int[weights.length + 1];
    fractions = new double[weights.length];
    long remainderSum = 0;
    for (int place = 0; place < weights.length; place++) {
      whole[place] = (int) (weights[place] * length / sum);
      remainderSum += weights[place] * length % sum;
      fractions[place] = (double) remainderSum;
    }
    whole[weights.length] = remainderSum == 0 ? 0 : (int) (remainderSum / sum);
    turns = remainderSum == 0 ? Arrays.copyOf(whole, weights.length) : whole;
  }

  /**
   * Returns the place that takes the next shared turn.
   *
   * @param sequence the state of the low-discrepancy sequence, which this call advances
   */
  int takerOfSharedTurn(AtomicLong sequence) {
    // The upper 53 bits, times 2^-53, are a double from 0 to below 1.
    double point = (sequence.addAndGet(GOLDEN) >>> 11) * 0x1p-53 * fractions[fractions.length - 1];
    int low = 0;
    for (int high = fractions.length - 1; low < high; ) {
      int middle = (low + high) >>> 1;
      if (fractions[middle] > point) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }

  private static int greatestDivisor(int a, int b) {
    return b == 0 ? a : greatestDivisor(b, a % b);
  }
}
