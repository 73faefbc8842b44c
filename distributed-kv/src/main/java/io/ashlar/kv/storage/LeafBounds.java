package io.ashlar.kv.storage;

import java.util.Arrays;
import java.util.BitSet;

/**
 * A lower bound for each leaf of a shard, and their minimum. If a shard has nothing to sweep, the
 * minimum shows that without a pass over the leaves. Not thread-safe.
 */
final class LeafBounds {
  private final long[] bounds = new long[MerkleTree.LEAVES];
  private long min;

  LeafBounds(long initial) {
    Arrays.fill(bounds, initial);
    min = initial;
  }

  long min() {
    return min;
  }

  /** Lowers the bound of a leaf to a value, unless it is lower already. */
  void lower(int leaf, long value) {
    bounds[leaf] = Math.min(bounds[leaf], value);
    min = Math.min(min, value);
  }

  void set(BitSet leaves, long value) {
    leaves.stream().forEach(leaf -> bounds[leaf] = value);
    min = Arrays.stream(bounds).min().orElseThrow();
  }

  /** Adds the leaves whose bounds do not exceed a limit to a set. */
  void collectAtMost(long limit, BitSet into) {
    if (min > limit) {
      return;
    }
    for (int leaf = 0; leaf < bounds.length; leaf++) {
      if (bounds[leaf] <= limit) {
        into.set(leaf);
      }
    }
  }
}
