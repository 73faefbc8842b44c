package io.ashlar.resilience.retry;

/**
 * The counts of a retry since it was built.
 *
 * @param retries the attempts after a first one
 * @param recovered the calls that succeeded after a failure
 * @param exhausted the calls that ended because there were no attempts or there was no time left
 * @param unaffordable the calls that ended because the budget was empty
 * @param nested the retries within a repeated attempt of another retry, where attempts multiply
 * @param failedCallbacks the predicates, backoffs and listeners that threw an exception
 */
public record RetryStats(
    long retries,
    long recovered,
    long exhausted,
    long unaffordable,
    long nested,
    long failedCallbacks) {}
