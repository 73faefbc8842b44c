package io.ashlar.benchmarks.harness.cli;

import io.ashlar.benchmarks.harness.Effort;
import java.time.Duration;

/**
 * The three efforts of {@code ./bench}.
 *
 * <p>Two forks of the same code differ more than two iterations of one fork, because of another
 * layout of the heap, other inlining and other activity on the machine. So most time is spent on
 * forks, and within a fork on its warm-up: a peer that is still being compiled while it counts
 * would make our results look better than they are. An iteration is half a second. A fork has up to
 * 5 s of warm-up and 1 s that counts, and 2 s for the start of two JVMs. A case may require a
 * longer warm-up.
 */
public final class Efforts {
  private static final double NARROW = 1.25;
  private static final int MAX_ROUNDS = 10;

  /**
   * Intervals for the headline comparisons within five minutes. Verdicts need seven rounds, which
   * would take twice as long.
   */
  public static final Effort QUICK =
      new Effort("quick", 4, 4, NARROW, Duration.ofSeconds(5), Duration.ofMillis(500));

  /** Results without verdicts. */
  static final Effort LOOK =
      new Effort("look", 3, 3, NARROW, Duration.ofSeconds(5), Duration.ofSeconds(1));

  /**
   * Verdicts on everything, with more rounds where an interval is wide. On a shared machine,
   * intervals are rarely narrower than ten per cent, and fifteen rounds instead of ten would narrow
   * them by only a fifth.
   */
  static final Effort FULL =
      new Effort("full", 7, MAX_ROUNDS, NARROW, Duration.ofSeconds(8), Duration.ofSeconds(2));

  private Efforts() {}

  /** Returns the effort with the given name. */
  static Effort named(String name) {
    return switch (name) {
      case "quick" -> QUICK;
      case "look" -> LOOK;
      case "full" -> FULL;
      default -> throw new IllegalArgumentException("effort=" + name);
    };
  }
}
