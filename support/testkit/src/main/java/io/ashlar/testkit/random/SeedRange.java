package io.ashlar.testkit.random;

import java.util.SplittableRandom;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;

/**
 * The consecutive seeds that a generated test runs. This is for tests that loop over their seeds
 * themselves; {@link Seeds} lets JUnit do that.
 *
 * <p>A test names its usual seeds, so that every build checks the same cases. The system property
 * {@code ashlar.seed} replaces them:
 *
 * <ul>
 *   <li>{@code -Dashlar.seed=fresh} begins at a random seed, which is printed.
 *   <li>{@code -Dashlar.seed=N} replays one seed, which is decimal, or hexadecimal with {@code 0x}.
 * </ul>
 *
 * <p>{@code -Dashlar.seeds=COUNT} sets the number of seeds.
 *
 * @param first the first seed
 * @param count the number of seeds, at least 1
 */
public record SeedRange(long first, int count) {
  static final String SEED_PROPERTY = "ashlar.seed";
  private static final String COUNT_PROPERTY = "ashlar.seeds";
  private static final String FRESH = "fresh";

  /** Checks the count. */
  public SeedRange {
    if (count < 1) {
      throw new IllegalArgumentException("seeds=" + count + ", must be >= 1");
    }
  }

  /**
   * {@return the usual seeds of a test, or those that the system properties ask for}
   *
   * @param usualFirst the first seed if no property is set
   * @param usualCount the number of seeds if no property is set, usually from {@link
   *     io.ashlar.testkit.Tier#select}
   */
  public static SeedRange select(long usualFirst, int usualCount) {
    return new SeedRange(
        selectOne(usualFirst), Integer.getInteger(COUNT_PROPERTY, isReplay() ? 1 : usualCount));
  }

  /**
   * {@return the seed of a test that needs only one}
   *
   * @param usual the seed if no property is set
   */
  public static long selectOne(long usual) {
    String requested = System.getProperty(SEED_PROPERTY);
    if (requested == null) {
      return usual;
    }
    if (!requested.equals(FRESH)) {
      return SeedText.parse(requested);
    }
    // Leaves room for the seeds that follow, and for tests that expect a positive one.
    long seed = new SplittableRandom().nextLong(1L << 48);
    System.out.println("The fresh seeds begin at " + seed);
    return seed;
  }

  /** {@return whether a seed is being replayed} One seed cannot be expected to draw every case. */
  public static boolean isReplay() {
    return !System.getProperty(SEED_PROPERTY, FRESH).equals(FRESH);
  }

  /** {@return the seeds, in ascending order} */
  public LongStream stream() {
    return LongStream.range(0, count).map(index -> first + index);
  }

  /**
   * Runs a test with each seed, and stops at the first failure.
   *
   * @param test receives the seed
   * @throws AssertionError if the test throws; its message says how to replay the seed
   */
  public void forEach(LongConsumer test) {
    for (int index = 0; index < count; index++) {
      long seed = first + index;
      try {
        test.accept(seed);
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError(
            "seed " + seed + ": replay with -D" + SEED_PROPERTY + "=" + seed, e);
      }
    }
  }
}
