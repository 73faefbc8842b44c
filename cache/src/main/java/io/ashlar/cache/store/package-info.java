/**
 * The entries of a cache under one lock: eviction, expiration, counts and removal notifications.
 * Internal to this module.
 *
 * <p>{@link io.ashlar.cache.store.EntryStore} makes all changes, and {@link
 * io.ashlar.cache.store.EntryReader} serves hits without the lock.
 */
@NullMarked
package io.ashlar.cache.store;

import org.jspecify.annotations.NullMarked;
