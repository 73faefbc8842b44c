package io.ashlar.sharding.transaction;

/**
 * A snapshot of one saga's progress.
 *
 * @param id the id
 * @param payload the payload with which the saga was started
 * @param state the current state
 * @param step the step that runs next; empty once it has ended
 * @param failure the last exception of an action or a confirm, with its step; empty if there was
 *     none. Once compensation has begun, this remains the failure that caused it
 * @param compensationFailure the last exception of a compensation, with its step; empty if there
 *     was none
 */
public record SagaStatus(
    String id,
    String payload,
    SagaState state,
    String step,
    String failure,
    String compensationFailure) {}
