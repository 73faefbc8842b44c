package io.ashlar.benchmarks.harness.statistics;

import org.jspecify.annotations.Nullable;

/**
 * The claim that a row of the report may make. It depends only on the ends of the interval, never
 * on the estimate.
 *
 * <p>The goal is the floor, or the target if there is no floor. The first of these rules applies:
 * the whole interval is below the floor: {@link #MISSED}; the low end reaches the goal: {@link
 * #GOAL_MET}; the low end is above 1: {@link #AHEAD}; the high end is below 1: {@link #BEHIND};
 * otherwise {@link #INCONCLUSIVE}, which does not fulfil a goal: it needs more rounds or less
 * noise.
 *
 * <p>Four to six rounds are too few to decide a goal. Their verdicts are {@link #PROBABLY_AHEAD}
 * and {@link #PROBABLY_BEHIND}.
 */
public enum Verdict {
  /** The low end reaches the goal. */
  GOAL_MET("goal met"),
  /** The whole interval is above 1, but there is no goal or it is not certainly reached. */
  AHEAD("ahead"),
  /** The whole interval of a few rounds is above 1. */
  PROBABLY_AHEAD("probably ahead"),
  /** Equal in every round, which is possible for counts of bytes. */
  LEVEL("level"),
  /** The interval allows no conclusion. */
  INCONCLUSIVE("inconclusive"),
  /** The whole interval is below 1. */
  BEHIND("behind"),
  /** The whole interval of a few rounds is below 1. */
  PROBABLY_BEHIND("probably behind"),
  /** The whole interval is below the floor. {@code ./bench} exits with 1. */
  MISSED("missed"),
  /** Too few rounds for an interval, or for a decision on a goal or an A/A pair. */
  LOOK("look"),
  /** A result that is shown without a claim. */
  SHOWN("shown"),
  /** A comparison without a goal. */
  EXPERIMENT("experiment"),
  /** The twins of an A/A pair are equal, as they should be. */
  NO_DIFFERENCE("no difference"),
  /** The twins of an A/A pair are different, so no result of the suite should be quoted. */
  NOISY("noisy");

  private final String label;

  Verdict(String label) {
    this.label = label;
  }

  /** Returns the verdict in the words of the report. */
  public String label() {
    return label;
  }

  /** Returns the verdict on a ratio, of which higher values are better. */
  public static Verdict ofRatio(
      Interval ratio, int rounds, @Nullable Double floor, @Nullable Double target) {
    if (rounds < Ratios.ROUNDS_FOR_AN_INTERVAL) {
      return LOOK;
    }
    boolean certain = rounds >= Ratios.ROUNDS_FOR_A_VERDICT;
    if (certain && floor != null && ratio.high() < floor) {
      return MISSED;
    }
    Double goal = floor != null ? floor : target;
    if (certain && goal != null && ratio.low() >= goal) {
      return GOAL_MET;
    }
    if (ratio.low() > 1) {
      return certain ? AHEAD : PROBABLY_AHEAD;
    }
    if (ratio.high() < 1) {
      return certain ? BEHIND : PROBABLY_BEHIND;
    }
    return ratio.low() == 1 && ratio.high() == 1 ? LEVEL : INCONCLUSIVE;
  }

  /** Returns the verdict on the share of a physical limit. It can only meet or miss a goal. */
  public static Verdict ofShare(
      Interval share, int rounds, @Nullable Double floor, @Nullable Double target) {
    if (floor == null && target == null) {
      return SHOWN;
    }
    if (rounds < Ratios.ROUNDS_FOR_A_VERDICT) {
      return LOOK;
    }
    Verdict verdict = ofRatio(share, rounds, floor, target);
    return verdict == MISSED || verdict == GOAL_MET ? verdict : INCONCLUSIVE;
  }

  /**
   * Returns the verdict on a result of ours whose higher values are better. Floor and target have
   * the same unit.
   */
  public static Verdict ofHigher(
      Interval value, int rounds, @Nullable Double floor, @Nullable Double target) {
    return ofShare(value, rounds, floor, target);
  }

  /**
   * Returns the verdict on a result of ours whose lower values are better. Floor and target have
   * the same unit.
   */
  public static Verdict ofLower(
      Interval value, int rounds, @Nullable Double floor, @Nullable Double target) {
    Interval negated = new Interval(-value.estimate(), -value.high(), -value.low());
    return ofShare(negated, rounds, floor == null ? null : -floor, target == null ? null : -target);
  }

  /** Returns the verdict on an A/A pair. */
  public static Verdict ofTwins(Interval ratio, int rounds) {
    if (rounds < Ratios.ROUNDS_FOR_A_VERDICT) {
      return LOOK;
    }
    return ratio.contains(1) ? NO_DIFFERENCE : NOISY;
  }
}
