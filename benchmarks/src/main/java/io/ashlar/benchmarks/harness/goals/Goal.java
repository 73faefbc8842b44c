package io.ashlar.benchmarks.harness.goals;

import org.jspecify.annotations.Nullable;

/**
 * A goal for one metric of a case.
 *
 * @param kind what the results are compared with
 * @param suite the suite
 * @param caseName the case
 * @param metric the metric
 * @param peer the subject that ours is compared with; null for an absolute goal, and for an
 *     experiment with all subjects
 * @param floor the value to be reached; a run fails if it certainly misses a floor
 * @param target the desired value
 */
public record Goal(
    GoalKind kind,
    String suite,
    String caseName,
    String metric,
    @Nullable String peer,
    @Nullable Double floor,
    @Nullable Double target) {}
