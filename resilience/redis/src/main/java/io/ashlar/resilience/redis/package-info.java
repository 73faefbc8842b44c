/**
 * Rate limits that several processes share through Redis, see {@link
 * io.ashlar.resilience.redis.RedisLimiter}.
 *
 * <p>Each request is one script on one key, which Redis runs atomically. So nothing has to be
 * retried when many callers want the same key. (Limiters that use compare-and-set serve a hot key
 * at a fifth of the speed.) Time comes from the Redis server's clock, because the clocks of clients
 * differ. Each key has a time to live. A cluster needs no hash tags, because no script touches two
 * keys.
 *
 * <p>The token bucket follows GCRA (ITU-T Recommendation I.371, 1993).
 */
@NullMarked
package io.ashlar.resilience.redis;

import org.jspecify.annotations.NullMarked;
