package io.ashlar.loadbalancer.policy;

import java.util.function.IntPredicate;
import java.util.function.IntSupplier;
import java.util.function.IntToDoubleFunction;
import java.util.random.RandomGenerator;

/**
 * Chooses a substitute for a member that was rejected.
 *
 * <p>The next member in the list would be simpler to find, but it would get the calls of all
 * rejected members before it in addition to its own.
 */
final class FallbackSampler {
  /** After this many rejected samples, we assume that few members qualify and scan them all. */
  private static final int MAX_DRAWS = 8;

  private FallbackSampler() {}

  /**
   * Samples a place that is not rejected, in proportion to the weights.
   *
   * @param places samples any place by weight
   * @param size number of places
   * @param weight returns the weight of a place, above 0
   * @param rejected returns whether a place is rejected
   * @return the place, or {@link Picker#NONE} if all are rejected
   */
  static int draw(
      IntSupplier places,
      int size,
      IntToDoubleFunction weight,
      IntPredicate rejected,
      RandomGenerator random) {
    for (int draws = 0; draws < MAX_DRAWS && size > 0; draws++) {
      int place = places.getAsInt();
      if (!rejected.test(place)) {
        return place;
      }
    }
    int drawn = Picker.NONE;
    double sum = 0;
    for (int place = 0; place < size; place++) {
      if (!rejected.test(place)) {
        sum += weight.applyAsDouble(place);
        if (random.nextDouble() * sum < weight.applyAsDouble(place)) {
          drawn = place;
        }
      }
    }
    return drawn;
  }
}
