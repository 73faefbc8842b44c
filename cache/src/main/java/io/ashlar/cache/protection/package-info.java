/**
 * Protects the store behind a cache from requests for nonexistent keys, from simultaneous requests
 * for the same key, and from the simultaneous expiration of many keys.
 *
 * <table>
 * <caption>Three problems and their remedies</caption>
 * <tr><th>problem</th><th>remedy</th><th>cost</th></tr>
 * <tr><td>penetration: every request for a nonexistent key reaches the store</td>
 * <td>cached absences; {@link io.ashlar.cache.protection.BloomGuard}</td>
 * <td>a created key appears absent until it is invalidated; ten bits per key</td></tr>
 * <tr><td>breakdown: a frequently requested value expires, and all callers wait</td>
 * <td>one load per key; stale-while-revalidate</td>
 * <td>none; stale values</td></tr>
 * <tr><td>avalanche: many values expire at the same time, or the store is down</td>
 * <td>{@linkplain io.ashlar.cache.protection.GuardedCacheBuilder#jitter varying lifetimes}; a
 * limit or a circuit breaker in the loader; stale-if-error</td>
 * <td>varying lifetimes; rejected loads; stale values</td></tr>
 * </table>
 *
 * <p>{@link io.ashlar.cache.protection.GuardedCache} combines all of these behind one {@code get}.
 * {@code BlockedBloomFilter} and {@code BloomSizing} explain the filter (Bloom 1970; Putze, Sanders
 * and Singler 2009). A fourth problem, pollution by scans, is handled by the eviction policy:
 * {@link io.ashlar.cache.policy}.
 */
@NullMarked
package io.ashlar.cache.protection;

import org.jspecify.annotations.NullMarked;
