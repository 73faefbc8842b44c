/** Starts an installed Redis server for tests. See {@link io.ashlar.testkit.redis.RedisServer}. */
@NullMarked
package io.ashlar.testkit.redis;

import org.jspecify.annotations.NullMarked;
