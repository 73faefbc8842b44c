package io.ashlar.cache.store;

/**
 * A value with its weight and lifetime, which user callbacks compute before the lock is taken.
 *
 * @param <V> type of the value
 */
public record PreparedValue<V>(V value, int weight, Lifetime lifetime) {}
