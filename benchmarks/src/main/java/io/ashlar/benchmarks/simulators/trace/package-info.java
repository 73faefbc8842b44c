/**
 * Reads recorded requests. {@link io.ashlar.benchmarks.simulators.trace.Trace} supports the formats
 * in which traces are published.
 */
@NullMarked
package io.ashlar.benchmarks.simulators.trace;

import org.jspecify.annotations.NullMarked;
