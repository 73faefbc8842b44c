/**
 * {@code ./examples/simulators/start cache}: replays traces against eviction policies and real
 * caches, and shows the hit ratios as a table and as curves.
 *
 * <p>{@link io.ashlar.examples.simulators.eviction.CacheSimulator} is the command, and {@code
 * Player} replays the traces. The policies are those of {@link io.ashlar.cache.policy}, which a
 * cache uses.
 */
@NullMarked
package io.ashlar.examples.simulators.eviction;

import org.jspecify.annotations.NullMarked;
