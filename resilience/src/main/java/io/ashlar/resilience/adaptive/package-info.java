/**
 * Bulkheads that find their limit themselves.
 *
 * <p>The right limit of a {@code Bulkhead} changes with every deployment, noisy neighbour and slow
 * query. {@link io.ashlar.resilience.adaptive.AdaptiveBulkhead} measures how long calls take, and a
 * {@link io.ashlar.resilience.adaptive.ConcurrencyLimit} adjusts the limit.
 *
 * <h2>What the algorithms look for</h2>
 *
 * By Little's law, the number of running calls is throughput times latency. If the number rises,
 * throughput grows first and latency stays. From the capacity of the service on, throughput stays
 * and latency grows: further calls only queue. The limit should be at this knee, where congestion
 * control in networks looks for its window, too:
 *
 * <ul>
 *   <li>{@link io.ashlar.resilience.adaptive.ConcurrencyLimit#aimd}: up by one while all is well,
 *       down by a share after a time-out (Jacobson, Congestion Avoidance and Control, SIGCOMM
 *       1988). Notices a queue only when calls time out.
 *   <li>{@link io.ashlar.resilience.adaptive.ConcurrencyLimit#shortQueue}: measures throughput and,
 *       in short pauses, the latency without a queue.
 * </ul>
 *
 * <p>AIMD behaves like its namesake in Netflix's concurrency-limits 0.5.4, except that a time-out
 * never raises a limit.
 *
 * <h2>Known problems</h2>
 *
 * <ul>
 *   <li><b>Single calls are noise.</b> An algorithm that learns from single calls takes the fastest
 *       one for the latency without load, concludes that all others are queued, and starves the
 *       service. So the algorithms learn from windows of 100 ms to a second, by their mean or
 *       median.
 *   <li><b>A quiet service shows nothing.</b> With few running calls, fast responses do not prove
 *       that there is capacity for more. All algorithms ignore windows in which less than half of
 *       the limit was used.
 *   <li><b>Drift.</b> A limit that is too high raises the latency, the algorithm takes the higher
 *       latency for normal, and the limit rises further. Hence the maximum of AIMD, and the pauses
 *       of the short queue.
 * </ul>
 */
@NullMarked
package io.ashlar.resilience.adaptive;

import org.jspecify.annotations.NullMarked;
