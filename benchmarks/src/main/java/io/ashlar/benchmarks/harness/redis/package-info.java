/**
 * Cases that need Redis: {@link io.ashlar.benchmarks.harness.redis.WithRedis} skips a case with a
 * message if no server can run.
 */
@NullMarked
package io.ashlar.benchmarks.harness.redis;

import org.jspecify.annotations.NullMarked;
