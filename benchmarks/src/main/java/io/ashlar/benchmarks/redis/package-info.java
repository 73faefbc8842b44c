/** The two-level cache and the shared rate limiter, on a Redis in another process. */
@NullMarked
package io.ashlar.benchmarks.redis;

import org.jspecify.annotations.NullMarked;
