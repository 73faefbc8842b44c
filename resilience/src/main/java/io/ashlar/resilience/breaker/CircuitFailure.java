package io.ashlar.resilience.breaker;

import io.ashlar.resilience.Outcome;
import io.ashlar.resilience.ResilienceEvent;
import org.jspecify.annotations.Nullable;

/**
 * A call that a circuit breaker has recorded as a failure. If the outcome was passed to {@link
 * CircuitBreaker#release}, the breaker knows neither a result nor an exception.
 *
 * <p>Later releases may add components, so use the accessors rather than a constructor or a record
 * pattern.
 *
 * @param name the breaker
 * @param outcome the kind of the failure
 * @param result the result that counts as a failure, or null
 * @param failure the exception of the call, or null
 */
public record CircuitFailure(
    String name, Outcome outcome, @Nullable Object result, @Nullable Throwable failure)
    implements ResilienceEvent {}
