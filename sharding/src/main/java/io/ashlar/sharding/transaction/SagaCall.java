package io.ashlar.sharding.transaction;

/**
 * The arguments of a step.
 *
 * @param id the saga's id
 * @param payload what the saga was started with
 * @param branch equal for the action and the compensation of one step of one saga, and for nothing
 *     else: an idempotency key, or the branch for a remote {@link Barrier}
 */
public record SagaCall(String id, String payload, String branch) {}
