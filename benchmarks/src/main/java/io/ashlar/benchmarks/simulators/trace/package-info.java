/**
 * Reads recorded requests. {@link io.ashlar.benchmarks.simulators.trace.Trace} supports the formats
 * in which traces are published, and that of {@link io.ashlar.cache.TraceRecorder}.
 */
@NullMarked
package io.ashlar.benchmarks.simulators.trace;

import org.jspecify.annotations.NullMarked;
