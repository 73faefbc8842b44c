package io.ashlar.testkit;

import java.util.Locale;

/**
 * How thorough a test run is. The system property {@code ashlar.tier} selects the tier, so that one
 * test serves a quick build, continuous integration and a soak run.
 *
 * <pre>{@code
 * private static final int KILLS = Tier.select(1, 10, 1_000);
 * }</pre>
 */
public enum Tier {
  /** Runs every kind of test with the fewest useful iterations. This is the default. */
  QUICK,
  /** Runs more iterations, for continuous integration. */
  LONG,
  /** Runs the most seeds and crash points, for soak tests. */
  SOAK;

  /**
   * {@return the tier of this run}
   *
   * @throws IllegalArgumentException if {@code ashlar.tier} names no tier
   */
  public static Tier current() {
    String name = System.getProperty("ashlar.tier", "quick");
    try {
      return valueOf(name.toUpperCase(Locale.ROOT));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "ashlar.tier=" + name + ", must be quick, long or soak", e);
    }
  }

  /**
   * {@return the count for the current tier}
   *
   * @param quick the count for {@link #QUICK}
   * @param longTier the count for {@link #LONG}
   * @param soak the count for {@link #SOAK}
   */
  public static int select(int quick, int longTier, int soak) {
    return switch (current()) {
      case QUICK -> quick;
      case LONG -> longTier;
      case SOAK -> soak;
    };
  }
}
