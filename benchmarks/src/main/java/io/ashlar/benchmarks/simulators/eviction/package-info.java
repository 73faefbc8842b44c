/**
 * {@code ./bench simulate cache}: replays recorded requests against every eviction policy and size,
 * and shows the hit ratios as a table, as CSV and as curves.
 *
 * <p>{@link io.ashlar.benchmarks.simulators.eviction.CacheSimulator} is the command. Requests come
 * from {@link io.ashlar.benchmarks.simulators.trace.Trace}, rules from {@link
 * io.ashlar.cache.policy}: the same classes that a cache uses.
 */
@NullMarked
package io.ashlar.benchmarks.simulators.eviction;

import org.jspecify.annotations.NullMarked;
