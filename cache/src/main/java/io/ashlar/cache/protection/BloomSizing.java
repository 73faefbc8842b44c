package io.ashlar.cache.protection;

/**
 * Calculates the size of Bloom filters.
 *
 * <p><b>Plain</b> (Bloom, "Space/Time Trade-offs in Hash Coding with Allowable Errors", CACM 13(7),
 * 1970; formulas as in Broder and Mitzenmacher, "Network Applications of Bloom Filters: A Survey",
 * Internet Mathematics 1(4), 2004, section 2): for n keys and a false-positive rate p, the optimum
 * is {@code m = -n ln p / (ln 2)^2} bits and {@code k = m/n ln 2} hashes. For n = 1,000,000 and p =
 * 1% that is 9,585,059 bits and 7 hashes.
 *
 * <p><b>Blocked</b>: keys are assigned to blocks at random. With blocks of B bits and b bits per
 * key, the number of keys in a block is Poisson distributed with mean B/b. A crowded block adds
 * more errors than a sparse one saves. With eight words of 64 bits per block and one bit per key in
 * each word, a block of i keys has the error rate {@code (1 - (63/64)^i)^8}, and the filter's error
 * rate is the mean over all i (Putze, Sanders and Singler, "Cache-, Hash- and Space-Efficient Bloom
 * Filters", JEA 14, 2009, section 3, with words in place of their patterns). It decreases with b,
 * so bisection finds the b for a given p.
 */
final class BloomSizing {
  static final int WORDS = 8;
  private static final int BLOCK_BITS = WORDS * Long.SIZE;
  private static final int BISECTIONS = 40;

  private BloomSizing() {}

  /** Returns the size of a plain filter in bits. */
  static long plainBits(long keys, double falsePositives) {
    return (long) Math.ceil(-keys * Math.log(falsePositives) / (Math.log(2) * Math.log(2)));
  }

  /** Returns the number of hashes of a plain filter with the given number of bits. */
  static int plainHashes(long keys, long bits) {
    return (int) Math.max(1, Math.round((double) bits / keys * Math.log(2)));
  }

  /** Returns the false-positive rate of a blocked filter with the given number of bits per key. */
  static double blockedFalsePositives(double bitsPerKey) {
    double mean = BLOCK_BITS / bitsPerKey;
    double keyMisses = 1 - 1.0 / Long.SIZE;
    double probability = Math.exp(-mean); // that a block has i keys
    double clear = 1; // that one bit is clear in a block with i keys
    double sum = 0;
    int last = (int) (mean + 12 * Math.sqrt(mean) + 40);
    for (int i = 0; i <= last; i++) {
      sum += probability * Math.pow(1 - clear, WORDS);
      probability *= mean / (i + 1);
      clear *= keyMisses;
    }
    return sum;
  }

  /** Returns the bits per key that a blocked filter needs for the given false-positive rate. */
  static double blockedBitsPerKey(double falsePositives) {
    double low = 1;
    double high = 2;
    while (blockedFalsePositives(high) > falsePositives) {
      low = high;
      high *= 2;
    }
    for (int i = 0; i < BISECTIONS; i++) {
      double middle = (low + high) / 2;
      if (blockedFalsePositives(middle) > falsePositives) {
        low = middle;
      } else {
        high = middle;
      }
    }
    return high;
  }
}
