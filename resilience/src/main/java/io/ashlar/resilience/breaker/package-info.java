/**
 * Circuit breakers: {@link io.ashlar.resilience.breaker.CircuitBreaker} stops calls to a failing
 * service.
 *
 * <p>The implementation consists of {@code Phase} (a state with everything that belongs to it, as
 * one object), {@code HalfOpenPhase} (the half-open state, with probes as leases), and {@code
 * CountWindow} and {@code TimeWindow} (the outcomes of the last calls, without a lock).
 */
@NullMarked
package io.ashlar.resilience.breaker;

import org.jspecify.annotations.NullMarked;
