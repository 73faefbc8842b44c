/**
 * A bounded, thread-safe cache with loading.
 *
 * <p>Start with {@link io.ashlar.cache.Cache}, the in-memory cache. {@link
 * io.ashlar.cache.CacheBuilder} creates one, {@link io.ashlar.cache.CacheStats} reports its
 * statistics, and {@link io.ashlar.cache.CacheMetrics} exports them to a monitoring system. {@link
 * io.ashlar.cache.MinimalCache} is the small interface that all kinds of caches implement.
 *
 * <p>The engine is in packages that are not exported: {@code table} (lock-free reads during
 * writes), {@code store} (all changes, under one lock), {@code tinylfu} (the choice of entries to
 * evict), {@code expiry} (a timer wheel) and {@code load} (who may write a key). {@code
 * BoundedCache}, the implementation of the sealed {@code Cache}, connects them.
 *
 * <p>{@link io.ashlar.cache.policy} contains the classic eviction policies, and {@link
 * io.ashlar.cache.protection} protects the store from overload. The two-level cache for Redis and
 * the JSR-107 provider are artifacts of their own.
 */
@NullMarked
package io.ashlar.cache;

import org.jspecify.annotations.NullMarked;
