package io.ashlar.cache;

import io.ashlar.testkit.Tier;
import java.util.Random;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs a generated test with several seeds, which are fresh in the soak tier. A failure names its
 * seed, and {@code -Dashlar.cache.seed=N} runs that one alone.
 */
public final class Seeds {
  private static final @Nullable Long ONLY = Long.getLong("ashlar.cache.seed");
  private static final long FIRST = Tier.current() == Tier.SOAK ? new Random().nextLong() : 0;

  static {
    if (FIRST != 0) {
      System.out.println("The seeds begin at " + FIRST);
    }
  }

  private Seeds() {}

  public static void forEach(int count, LongConsumer test) {
    for (int i = 0; i < (ONLY == null ? count : 1); i++) {
      long seed = ONLY == null ? FIRST + i : ONLY;
      try {
        test.accept(seed);
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("seed " + seed + " (-Dashlar.cache.seed=" + seed + ")", e);
      }
    }
  }
}
