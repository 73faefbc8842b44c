package io.ashlar.cache.policy;

/**
 * Creates eviction policies, as in {@code Cache.builder().policy(PolicyFactory.ARC)}. Called once
 * for each cache, so that no two caches share a policy.
 */
@FunctionalInterface
public interface PolicyFactory {
  /** Adaptive replacement, which balances recency against frequency by remembering evicted keys. */
  PolicyFactory ARC = new NamedFactory("ARC", Arc::new);

  /** Evicts the least frequently used entry. */
  PolicyFactory LFU = new NamedFactory("LFU", Lfu::new);

  /** Evicts the least recently used entry. */
  PolicyFactory LRU = new NamedFactory("LRU", Lru::new);

  /** A small FIFO queue filters out the entries that are used only once. */
  PolicyFactory S3_FIFO = new NamedFactory("S3-FIFO", S3Fifo::new);

  /**
   * One FIFO queue, in which a moving hand evicts entries that were not used since it last passed.
   */
  PolicyFactory SIEVE = new NamedFactory("SIEVE", Sieve::new);

  /**
   * Creates a policy without entries.
   *
   * @param capacity the maximum total weight of the entries (their number, if all weigh 1), at
   *     least 0
   * @return a policy that is not used elsewhere
   */
  EvictionPolicy create(long capacity);
}
