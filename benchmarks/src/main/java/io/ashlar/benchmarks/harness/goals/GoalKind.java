package io.ashlar.benchmarks.harness.goals;

/** The kind of value with which a goal compares the results. */
public enum GoalKind {
  /** The ratio to a peer; above 1, ours is better. */
  RATIO,
  /** Our own result, in the unit of the metric. */
  ABSOLUTE,
  /** The share of a physical limit that was measured in the same run. */
  LIMIT,
  /**
   * A comparison without a floor, a target or a verdict: with another mode of ours, or in a case
   * without a subject of ours. It is only shown.
   */
  EXPERIMENT
}
