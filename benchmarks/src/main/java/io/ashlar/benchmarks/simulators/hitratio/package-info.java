/**
 * The hit-ratio runner: computes the share of a trace's requests that each eviction policy would
 * serve.
 *
 * <p>A {@link io.ashlar.benchmarks.simulators.trace.Trace} is a stream of keys, read from a file or
 * generated from a seed. {@link io.ashlar.benchmarks.simulators.hitratio.Simulation} reads it once
 * and sends every request to every {@link io.ashlar.benchmarks.simulators.hitratio.Policy} of every
 * size: our cache, the peers (each with a class path of its own) and {@link
 * io.ashlar.benchmarks.simulators.eviction.Clairvoyant Belady's optimum}, which no policy can
 * exceed. Start reading at {@link io.ashlar.benchmarks.simulators.hitratio.HitRatioCommand}.
 */
@NullMarked
package io.ashlar.benchmarks.simulators.hitratio;

import org.jspecify.annotations.NullMarked;
