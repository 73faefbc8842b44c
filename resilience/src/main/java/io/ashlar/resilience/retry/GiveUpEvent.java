package io.ashlar.resilience.retry;

import io.ashlar.resilience.ResilienceEvent;
import org.jspecify.annotations.Nullable;

/**
 * Reports that a call has failed, and will not be retried.
 *
 * <p>Later releases may add components, so use the accessors rather than a constructor or a record
 * pattern.
 *
 * @param name the retry
 * @param attempts the number of attempts that were made, at least 1
 * @param result the rejected result that the caller gets; null after an exception
 * @param failure the exception that the caller gets; null if the result was rejected
 */
public record GiveUpEvent(
    String name, int attempts, @Nullable Object result, @Nullable Throwable failure)
    implements ResilienceEvent {}
