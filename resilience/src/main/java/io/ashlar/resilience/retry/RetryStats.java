package io.ashlar.resilience.retry;

/**
 * The statistics of a retry since it was built.
 *
 * <p>Later releases may add components, so use the accessors rather than a constructor or a record
 * pattern.
 *
 * @param retries the attempts after a first one
 * @param recovered the calls that succeeded after a failure
 * @param exhausted the calls that ended because they ran out of attempts or time
 * @param unaffordable the calls that ended because the budget was empty
 * @param failedCallbacks the predicates, backoffs and listeners that threw an exception
 */
public record RetryStats(
    long retries, long recovered, long exhausted, long unaffordable, long failedCallbacks) {}
