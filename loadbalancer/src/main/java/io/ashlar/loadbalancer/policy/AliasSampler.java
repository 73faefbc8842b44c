package io.ashlar.loadbalancer.policy;

import java.util.random.RandomGenerator;

/**
 * Samples candidates by weight in constant time.
 *
 * <p>Each member has an urn of the same size. Members with less than the average weight fill their
 * urns only in part, and the rest belongs to members with more than the average. So a draw chooses
 * an urn and makes one comparison (Walker's alias method, 1977, with Vose's construction).
 */
final class AliasSampler {
  /** After this many draws of the same place, another one is taken without regard to weights. */
  private static final int MAX_DRAWS = 4;

  private final int size;

  /** The part of each urn that belongs to its member, of 2^32; empty if all weights are equal. */
  private final long[] threshold;

  /**
   * For each urn, the index of the member that is chosen if a sample reaches the urn's threshold.
   */
  private final int[] alias;

  AliasSampler(CandidateSet choice) {
    size = choice.size();
    double[] content = new double[size]; // An urn is full at 1.
    boolean equal = true;
    for (int place = 0; place < size; place++) {
      content[place] = 1 / choice.scale(place);
      equal &= choice.scale(place) == choice.scale(0);
    }
    threshold = new long[equal ? 0 : size];
    alias = new int[threshold.length];
    if (!equal) {
      fill(content);
    }
  }

  private void fill(double[] content) {
    int[] order = new int[size]; // members below the average first
    int firstAboveAverage = 0; // an index into order
    int end = size;
    for (int place = 0; place < size; place++) {
      threshold[place] = 1L << 32;
      order[content[place] < 1 ? firstAboveAverage++ : --end] = place;
    }
    for (int next = 0; next < firstAboveAverage && firstAboveAverage < size; next++) {
      int receiver = order[next];
      int donor = order[firstAboveAverage];
      threshold[receiver] = (long) (content[receiver] * (1L << 32));
      alias[receiver] = donor;
      content[donor] -= 1 - content[receiver];
      if (content[donor] < 1) {
        firstAboveAverage++; // It is below the average from now on.
      }
    }
  }

  boolean hasEqualWeights() {
    return threshold.length == 0;
  }

  /**
   * Samples a place.
   *
   * @param randomBits 64 random bits
   */
  int draw(long randomBits) {
    int place = scaleToBound(randomBits >>> 32, size);
    return threshold.length == 0 || (randomBits & 0xffff_ffffL) < threshold[place]
        ? place
        : alias[place];
  }

  /**
   * Samples another place than the first, of at least two.
   *
   * @param randomBits the bits by which the first was sampled
   */
  int drawOther(int first, long randomBits, RandomGenerator random) {
    if (threshold.length > 0) {
      for (int draws = 0; draws < MAX_DRAWS; draws++) {
        int place = draw(random.nextLong());
        if (place != first) {
          return place;
        }
      }
    }
    // Choose uniformly among the other size - 1 places, skipping over the first place.
    int place = scaleToBound(randomBits & 0xffff_ffffL, size - 1);
    return place < first ? place : place + 1;
  }

  /** Maps 32 random bits to a number below a bound, by a multiplication. */
  private static int scaleToBound(long bits, int bound) {
    return (int) ((bits * bound) >>> 32);
  }
}
