package io.ashlar.messaging.event;

import java.time.Instant;

/**
 * An event and its place in the store.
 *
 * @param <E> the type of the store's events
 * @param stream the stream, usually the id of an aggregate
 * @param version its number in the stream, from 1 without gaps
 * @param position its number in the whole store, from 1 without gaps. It is assigned after the
 *     commit, so it may still be 0 when a single stream is read
 * @param recordedAt when it was appended
 * @param event the event, converted to its current form
 */
public record RecordedEvent<E>(
    String stream, long version, long position, Instant recordedAt, E event) {}
