package io.ashlar.sharding.transaction;

/**
 * How many sagas one instance has brought into each state.
 *
 * @param completed with all their steps
 * @param compensated after a failure
 * @param stuck waiting for a person
 */
public record SagaStats(long completed, long compensated, long stuck) {}
