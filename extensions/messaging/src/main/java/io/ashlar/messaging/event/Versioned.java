package io.ashlar.messaging.event;

/**
 * The state of a stream after some events.
 *
 * @param <S> the type of the state
 * @param state the state
 * @param version the number of these events
 */
public record Versioned<S>(S state, long version) {}
