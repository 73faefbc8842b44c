/**
 * Caches that also write to the store behind them.
 *
 * <table>
 * <caption>Choosing a cache</caption>
 * <tr><th>cache</th><th>reads</th><th>writes</th><th>use it when</th></tr>
 * <tr><td>{@link io.ashlar.cache.LocalCache} with a loader</td>
 * <td>loads absent values from the store</td>
 * <td>the writer changes the store, then invalidates the key</td>
 * <td>there are mostly reads, or other programs also write to the store; the default
 * choice</td></tr>
 * <tr><td>{@link io.ashlar.cache.update.WriteThroughCache}</td>
 * <td>loads absent values from the store</td>
 * <td>a write returns when the store has the value</td>
 * <td>written values are read soon, and must not be lost</td></tr>
 * <tr><td>{@link io.ashlar.cache.update.WriteBehindCache}</td>
 * <td>returns unwritten changes first, then as above</td>
 * <td>a write returns immediately; the store receives it later, in a batch</td>
 * <td>there are many writes to few keys, and losing the last second in a crash is
 * acceptable</td></tr>
 * </table>
 *
 * <p>Cache and store cannot be changed at one instant, so the order of the two steps matters. The
 * store is changed first, then the cache ({@link io.ashlar.cache.update.WriteThroughCache}). A
 * value that was read before an invalidation must not be stored after it ({@link
 * io.ashlar.cache.LocalCache#get(Object, io.ashlar.cache.CacheLoader)}; Nishtala et al., "Scaling
 * Memcache at Facebook", NSDI 2013, section 3.2.1, solve this with leases). A retried write must
 * not overtake a newer one, and reads must not go to a store that does not have the latest change
 * ({@link io.ashlar.cache.update.WriteBehindCache}). Processor caches also write back late and
 * combine changes of the same location; Smith, "Cache Memories", ACM Computing Surveys 14(3), 1982,
 * compares this "copy-back" with writing through.
 *
 * <p>These caches work within one process. Several processes that cache the same keys need a second
 * level that notifies them of changes ({@link io.ashlar.cache.tier.TieredCache}).
 */
@NullMarked
package io.ashlar.cache.update;

import org.jspecify.annotations.NullMarked;
