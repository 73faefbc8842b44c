package io.ashlar.sharding.transaction;

/**
 * The arguments of a step.
 *
 * @param id the saga's id
 * @param payload the payload with which the saga was started
 * @param branch a unique id of this step in this saga, which the action and its compensation share.
 *     Use it as an idempotency key, or as the branch for a remote {@link Barrier}
 */
public record SagaCall(String id, String payload, String branch) {}
