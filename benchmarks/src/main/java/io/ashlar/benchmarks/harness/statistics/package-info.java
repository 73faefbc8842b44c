/**
 * Estimates ratios from a few rounds on a noisy machine, and their certainty.
 *
 * <p>This package knows nothing about benchmarks: it turns numbers into intervals and verdicts.
 * Begin with {@link io.ashlar.benchmarks.harness.statistics.SignedRank}.
 */
@NullMarked
package io.ashlar.benchmarks.harness.statistics;

import org.jspecify.annotations.NullMarked;
