package io.ashlar.coordination;

/**
 * The statistics of a {@link Coordinator}.
 *
 * @param outages the registrations, watches and leases whose last request has failed
 * @param failures failed background requests
 * @param locksHeld the number of locks that are currently held
 * @param locksAcquired successful acquisitions
 * @param locksLost holds that ended before their holder closed them
 * @param configsRejected versions of configurations that were not applied
 */
public record CoordinationStats(
    long outages,
    long failures,
    long locksHeld,
    long locksAcquired,
    long locksLost,
    long configsRejected) {}
