/**
 * Rate limiters: {@link io.ashlar.resilience.limiter.RateLimiter} limits how often calls are made,
 * and {@link io.ashlar.resilience.limiter.KeyedLimiter} does so for each of many keys.
 *
 * <p>A {@link io.ashlar.resilience.limiter.Limit} says how many permits there are and how they are
 * counted.
 */
@NullMarked
package io.ashlar.resilience.limiter;

import org.jspecify.annotations.NullMarked;
