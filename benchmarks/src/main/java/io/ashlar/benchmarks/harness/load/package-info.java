/**
 * Load cases: the latency of servers under an open-loop load.
 *
 * <p>A {@link io.ashlar.benchmarks.harness.load.LoadCase} starts one {@link
 * io.ashlar.benchmarks.harness.load.Server} after another, each in its own process. A generator in
 * another process determines the highest rate of each. The case fixes one rate for all of them,
 * below the maximum of the slowest one, and measures latency and CPU time at that rate in every
 * round.
 */
@NullMarked
package io.ashlar.benchmarks.harness.load;

import org.jspecify.annotations.NullMarked;
