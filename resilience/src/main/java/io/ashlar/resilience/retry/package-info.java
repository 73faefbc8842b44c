/**
 * Retries: {@link io.ashlar.resilience.retry.Retry} repeats failed calls, {@link
 * io.ashlar.resilience.retry.Backoff} sets the waits between attempts, and {@link
 * io.ashlar.resilience.retry.RetryBudget} keeps retries from overloading a failing service. {@link
 * io.ashlar.resilience.retry.Hedge} starts a second attempt at a slow call.
 */
@NullMarked
package io.ashlar.resilience.retry;

import org.jspecify.annotations.NullMarked;
