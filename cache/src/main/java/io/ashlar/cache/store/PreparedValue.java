package io.ashlar.cache.store;

/**
 * A value together with what the user's functions say about it. They run before the lock is taken.
 *
 * @param <V> type of the value
 */
public record PreparedValue<V>(V value, int weight, Lifetime lifetime) {}
