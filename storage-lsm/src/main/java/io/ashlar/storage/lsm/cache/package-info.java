/**
 * Memory that is kept for reuse.
 *
 * <p>The {@link io.ashlar.storage.lsm.cache.BlockCache} holds the parts of tables that were read
 * recently, for all stores of a memory budget. It knows them only as {@link
 * io.ashlar.storage.lsm.cache.CacheEntry entries} with an id and a size. {@code CacheShard}
 * explains the eviction policy. An {@link io.ashlar.storage.lsm.cache.ObjectPool} keeps the working
 * objects of reads and writes between two calls.
 */
@NullMarked
package io.ashlar.storage.lsm.cache;

import org.jspecify.annotations.NullMarked;
