/**
 * The process of the load generator: an open-loop schedule, a client for a protocol, and the
 * results.
 *
 * <p>{@link io.ashlar.benchmarks.harness.load.generator.OpenLoop} decides when a request is due and
 * computes its latency. It knows neither sockets nor clocks and is tested in virtual time. {@link
 * io.ashlar.benchmarks.harness.load.generator.LoadClient} implements one protocol. {@link
 * io.ashlar.benchmarks.harness.load.generator.Generator} connects the two in one thread. {@link
 * io.ashlar.benchmarks.harness.load.generator.RateLadder} determines the highest rate of a server.
 * Like all code in a child process, this package depends only on HdrHistogram and the JDK.
 */
@NullMarked
package io.ashlar.benchmarks.harness.load.generator;

import org.jspecify.annotations.NullMarked;
