package io.ashlar.sharding.transaction;

/**
 * How many sagas one instance has brought into each state.
 *
 * @param completed the number of sagas whose steps have all succeeded
 * @param compensated the number of sagas that were undone after a failure
 * @param stuck the number of times that a saga got stuck and needed an operator
 * @param overdue the {@linkplain SagaBuilder#overdueAfter overdue} sagas of all instances, as of
 *     the last recovery
 */
public record SagaStats(long completed, long compensated, long stuck, long overdue) {}
