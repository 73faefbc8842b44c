/**
 * A bounded, thread-safe cache with loading.
 *
 * <p>Start with {@link io.ashlar.cache.Cache}, the small interface of all caches. {@link
 * io.ashlar.cache.LocalCache} is the cache in memory with all its operations. {@link
 * io.ashlar.cache.CacheBuilder} creates one, {@link io.ashlar.cache.CacheStats} reports its
 * statistics, and {@link io.ashlar.cache.CacheMetrics} exports them to a monitoring system.
 *
 * <p>The engine is in packages that are not exported: {@code table} (lock-free reads during
 * writes), {@code store} (all changes, under one lock), {@code clock} (the choice of entries to
 * evict), {@code expiry}, {@code load} (one load per key) and {@code statistics}. {@code
 * BoundedCache}, the implementation of the sealed {@code LocalCache}, connects them.
 *
 * <p>Other packages contain further eviction policies ({@link io.ashlar.cache.policy}),
 * write-through and write-behind to a store ({@link io.ashlar.cache.update}), protection of the
 * store from overload ({@link io.ashlar.cache.protection}) and a second level that several
 * processes share ({@link io.ashlar.cache.tier}). The JSR-107 provider is an artifact of its own.
 *
 * <p>Features: a maximum size or weight that is never exceeded; an adaptive policy whose hits take
 * no lock, and seven classic policies as alternatives; expiration after a write, after a use or per
 * value; single-flight loading of one key or many, blocking or asynchronous, with shared results
 * and failures; refresh; invalidation by tag; a {@code ConcurrentMap} view; notifications of
 * removals and evictions with their cause; weak keys; a maximum that can be changed at runtime;
 * inspection; snapshots; and statistics.
 */
@NullMarked
package io.ashlar.cache;

import org.jspecify.annotations.NullMarked;
