/**
 * Eviction policies, each implemented in a small class that is meant to be read.
 *
 * <p>Every policy implements {@link io.ashlar.cache.policy.EvictionPolicy}, and {@link
 * io.ashlar.cache.policy.PolicyFactory} has a constant for each: {@code
 * Cache.builder().policy(PolicyFactory.LRU)}. A good order for reading is {@code Lru}, {@code Lfu},
 * {@code Arc}, {@code Sieve} and {@code S3Fifo}. The default policy is part of the cache's engine,
 * in the package {@code tinylfu}.
 */
@NullMarked
package io.ashlar.cache.policy;

import org.jspecify.annotations.NullMarked;
