package io.ashlar.kv.storage;

import io.ashlar.kv.version.Cell;
import io.ashlar.loadbalancer.hash.Murmur3;
import org.jspecify.annotations.Nullable;

/**
 * The hashes of one shard: a root, 16 branches and 256 leaves. Not thread-safe.
 *
 * <p>A leaf is the <i>sum</i> of the hashes of its entries, and each inner node is the sum of its
 * children. So a write changes the tree in constant time, without reading the other entries (M.
 * Bellare and D. Micciancio, <i>A New Paradigm for Collision-free Hashing: Incrementality at
 * Reduced Cost</i>, 1997). The hash of an entry mixes its key with its cell. Otherwise opposite
 * changes of two keys would cancel out.
 */
public final class MerkleTree {
  public static final int FANOUT = 16;
  public static final int LEAVES = FANOUT * FANOUT;

  /** Null while the shard has always been empty. */
  private long @Nullable [] leaves;

  private long root;

  /** Returns the hash of an entry. */
  public static long hash(byte[] key, Cell cell) {
    return hash(Murmur3.hash64(key), cell);
  }

  static long hash(long keyHash, Cell cell) {
    return Murmur3.hash64(keyHash + cell.digest());
  }

  void add(int leaf, long change) {
    if (leaves == null) {
      leaves = new long[LEAVES];
    }
    leaves[leaf] += change;
    root += change;
  }

  public long root() {
    return root;
  }

  public long branch(int branch) {
    long sum = 0;
    for (int leaf = branch * FANOUT; leaf < (branch + 1) * FANOUT; leaf++) {
      sum += leaf(leaf);
    }
    return sum;
  }

  /** Returns 0 for a leaf without entries. */
  public long leaf(int leaf) {
    return leaves == null ? 0 : leaves[leaf];
  }
}
