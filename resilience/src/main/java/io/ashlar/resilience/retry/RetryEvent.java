package io.ashlar.resilience.retry;

import io.ashlar.resilience.ResilienceEvent;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Reports that a failed attempt will be retried.
 *
 * <p>Later releases may add components, so use the accessors rather than a constructor or a record
 * pattern.
 *
 * @param name the retry
 * @param attempt the number of the failed attempt, from 1
 * @param delay the wait before the next one
 * @param result the result that is discarded, which is still open; null after an exception
 * @param failure the exception; null if the result was rejected
 */
public record RetryEvent(
    String name, int attempt, Duration delay, @Nullable Object result, @Nullable Throwable failure)
    implements ResilienceEvent {}
