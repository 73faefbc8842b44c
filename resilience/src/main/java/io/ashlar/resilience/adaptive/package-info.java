/**
 * Bulkheads with an adaptive concurrency limit.
 *
 * <p>The right limit of a {@code Bulkhead} changes with every deployment, noisy neighbor and slow
 * query. {@link io.ashlar.resilience.adaptive.AdaptiveBulkhead} measures how long calls take, and a
 * {@link io.ashlar.resilience.adaptive.ConcurrencyLimit} adjusts the limit.
 *
 * <h2>What the algorithms look for</h2>
 *
 * By Little's law, the number of running calls is throughput times latency. As concurrency rises,
 * throughput grows at first while latency stays constant. Once the service is saturated, throughput
 * stays constant and latency grows, because additional calls only queue. The limit should be at
 * this knee, where congestion control in networks looks for its window, too:
 *
 * <ul>
 *   <li>{@link io.ashlar.resilience.adaptive.ConcurrencyLimit#aimd}: raises the limit by one while
 *       calls succeed, and lowers it by a factor after a timeout (Jacobson, Congestion Avoidance
 *       and Control, SIGCOMM 1988). It detects a queue only when calls time out.
 *   <li>{@link io.ashlar.resilience.adaptive.ConcurrencyLimit#shortQueue}: measures throughput and,
 *       in short pauses, the latency without a queue.
 * </ul>
 *
 * <p>AIMD behaves like its namesake in Netflix's concurrency-limits 0.5.4, except that a timeout
 * never raises a limit.
 *
 * <h2>Known problems</h2>
 *
 * <ul>
 *   <li><b>Single calls are noise.</b> An algorithm that learns from single calls mistakes the
 *       fastest one for the latency without load, concludes that all others are queued, and starves
 *       the service. So the algorithms learn from windows of 100 ms to a second, by their mean or
 *       median.
 *   <li><b>A quiet service shows nothing.</b> With few running calls, fast responses do not prove
 *       that there is capacity for more. Neither algorithm raises the limit after a window in which
 *       less than half of the limit was used.
 *   <li><b>Drift.</b> A limit that is too high raises the latency, the algorithm adopts the higher
 *       latency as its baseline, and the limit rises further. This is why AIMD has a maximum limit,
 *       and why the short-queue algorithm periodically drains the queue.
 * </ul>
 */
@NullMarked
package io.ashlar.resilience.adaptive;

import org.jspecify.annotations.NullMarked;
