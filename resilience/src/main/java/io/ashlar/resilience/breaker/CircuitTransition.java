package io.ashlar.resilience.breaker;

import io.ashlar.resilience.ResilienceEvent;

/**
 * A change of a circuit breaker's state. Each is reported once, by the thread that made it. Two
 * changes in quick succession may be reported by two threads; {@code number} tells their order.
 *
 * <p>Later releases may add components, so use the accessors rather than a constructor or a record
 * pattern.
 *
 * @param name the breaker
 * @param from the state before
 * @param to the state after, a different one
 * @param number grows with every change of this breaker and wraps around after about four billion
 */
public record CircuitTransition(String name, CircuitState from, CircuitState to, int number)
    implements ResilienceEvent {}
