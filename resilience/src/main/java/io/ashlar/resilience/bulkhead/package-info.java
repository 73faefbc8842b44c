/**
 * Bulkheads limit how many calls run concurrently.
 *
 * <p>The name comes from the walls in a ship's hull: a leak fills one compartment, not the ship
 * (Nygard, Release It!, 2007, chapter 5). Without them, one slow service occupies all threads of
 * its caller.
 *
 * <ul>
 *   <li>{@link io.ashlar.resilience.bulkhead.Bulkhead}: a number of permits and a queue. The usual
 *       choice; costs a few nanoseconds.
 *   <li>{@link io.ashlar.resilience.bulkhead.PoolBulkhead}: its own threads, for calls that may
 *       hang.
 * </ul>
 *
 * <p>The package {@code adaptive} has a bulkhead that adapts its limit, and the package {@code
 * shedding} has a queue that drops requests which have waited too long.
 */
@NullMarked
package io.ashlar.resilience.bulkhead;

import org.jspecify.annotations.NullMarked;
