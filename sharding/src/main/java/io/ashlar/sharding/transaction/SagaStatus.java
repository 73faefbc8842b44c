package io.ashlar.sharding.transaction;

/**
 * One saga, as it is stored.
 *
 * @param id the id
 * @param payload what it was started with
 * @param state where it stands
 * @param step the step that runs next; empty once it has ended
 * @param failure the last exception and its step; empty if there was none
 */
public record SagaStatus(String id, String payload, SagaState state, String step, String failure) {}
