package io.ashlar.cache.tinylfu;

import org.jspecify.annotations.Nullable;

/**
 * A miniature cache of hashes with a fixed window size that counts its hits.
 *
 * <p>Used by {@link WindowSizeTuner} only.
 */
final class SampledCacheSimulator {

  /** The node of a sampled key. */
  private static final class Node extends ClockNode<Node> {
    @Nullable Node nextInBucket;

    Node(int hash) {
      super(hash);
    }

    @Override
    protected boolean isGone() {
      return false; // entries leave only by eviction, which unlinks them immediately
    }
  }

  private final int entries;
  private final TinyLfuClocks<Node> clocks;
  private final @Nullable Node[] buckets;
  private final int shift;
  private int size;
  private int hits;

  SampledCacheSimulator(int entries, double windowShare, long seed) {
    this.entries = entries;
    clocks = new TinyLfuClocks<>(entries, seed, windowShare);
    int bits = 32 - Integer.numberOfLeadingZeros(entries);
    buckets = new Node[1 << bits];
    shift = 32 - bits;
  }

  /** Requests a key and adds it if it is absent. */
  void request(int hash) {
    int bucket = bucket(hash);
    for (Node node = buckets[bucket]; node != null; node = node.nextInBucket) {
      if (node.hasHash(hash)) {
        hits++;
        node.use();
        return;
      }
    }
    clocks.prepare(hash);
    Node newcomer = size == entries ? evict() : null;
    if (newcomer == null) {
      newcomer = new Node(hash);
    } else {
      newcomer.becomeNodeOf(hash); // a full trial allocates nothing
    }
    newcomer.nextInBucket = buckets[bucket];
    buckets[bucket] = newcomer;
    size++;
    clocks.add(newcomer);
  }

  /** Returns the number of recent hits. */
  int hits() {
    return hits;
  }

  /** Halves the count, so that the recent past counts most. */
  void fade() {
    hits >>= 1;
  }

  /** Evicts an entry and returns it, or null if there is none. */
  private @Nullable Node evict() {
    Node victim = clocks.evict(/* newcomer= */ 1);
    if (victim == null) {
      return null;
    }
    int bucket = bucket(victim.hash());
    Node before = null;
    for (Node node = buckets[bucket]; node != victim && node != null; ) {
      before = node;
      node = node.nextInBucket;
    }
    if (before == null) {
      buckets[bucket] = victim.nextInBucket;
    } else {
      before.nextInBucket = victim.nextInBucket;
    }
    size--;
    return victim;
  }

  private int bucket(int hash) {
    return (hash * 0x9E37_79B1) >>> shift;
  }
}
