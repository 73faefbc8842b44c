/**
 * A two-level cache: a near cache of local copies, in front of a remote store that several
 * processes share.
 *
 * <p>Start with {@link io.ashlar.cache.redis.TieredCache}. {@link io.ashlar.cache.redis.RedisStore}
 * is its connection to Redis, and {@link io.ashlar.cache.redis.TierMetrics} exports its statistics.
 *
 * <h2>Why local copies are difficult</h2>
 *
 * A hit in memory is about a thousand times as fast as a request over the network. The price is a
 * second copy that has to be notified of each change. With only a time to live, every copy may be
 * outdated for that long. So the remote level remembers which clients have read a key and notifies
 * them when it changes ("Client-side caching in Redis", the manual of {@code CLIENT TRACKING}).
 * This is fast, but correct only if no notification is ever missed. There are five ways to miss
 * one, and each has its remedy here:
 *
 * <table>
 * <caption>How a copy could stay outdated</caption>
 * <tr><th>problem</th><th>remedy</th></tr>
 * <tr><td>The notification overtakes the response to a read and arrives when there is no copy to
 * drop. The response is stored afterwards.</td>
 * <td>Each read has a token, which the notification removes: {@code NearCache}.</td></tr>
 * <tr><td>This process writes a key itself. Redis then forgets the readers of the key after notifying them. A copy of the new value would not be tracked.</td>
 * <td>A write drops the local copy. The next read fetches the value again and is tracked.</td></tr>
 * <tr><td>The connection is lost, and notifications with it. Or it hangs, which looks as if nothing
 * changed. Or a new connection is used before tracking is enabled.</td>
 * <td>Heartbeats detect hanging connections. A new connection is used only after tracking is
 * enabled and all earlier copies are dropped: {@code TrackingConnection}.</td></tr>
 * <tr><td>Another server takes over the key, because a replica was promoted or a slot has
 * moved.</td>
 * <td>All copies are dropped whenever the topology changes: {@code ClusterRoutes}.</td></tr>
 * <tr><td>All keys are removed at once, and the notification names none.</td>
 * <td>All copies are dropped.</td></tr>
 * </table>
 *
 * <h2>The same race with the source</h2>
 *
 * If the remote level is itself a cache, for example of a database, a loader may store a value that
 * has changed since it was read. Nishtala et al., "Scaling Memcache at Facebook", NSDI 2013,
 * section 3.2.1, give a reader that misses a <em>lease</em>, which is voided by a change. Here the
 * lease is stored in the value's own place ({@code Lease}). So any client's {@code SET} or {@code
 * DEL} voids it, even if that client knows nothing of leases. The token above applies the same idea
 * within one process.
 *
 * <h2>Remaining limitation</h2>
 *
 * Between a change and the arrival of its notification, the old value is returned: the two levels
 * are not linearizable. Callers that must not read old values have to query the source.
 */
@NullMarked
package io.ashlar.cache.redis;

import org.jspecify.annotations.NullMarked;
