package io.ashlar.kv.replica;

import io.ashlar.kv.placement.PartitionTable;
import io.ashlar.kv.protocol.BucketSpec;
import io.ashlar.kv.protocol.KeyLayout;
import io.ashlar.kv.version.ConflictRules;
import io.ashlar.loadbalancer.hash.Murmur3;
import org.jspecify.annotations.Nullable;

/** A bucket as a node sees it. Confined to the node's thread, except for the final fields. */
public final class Keyspace {
  public final BucketSpec spec;
  public final int id;
  public final ConflictRules rules;
  public final PartitionTable table;

  /**
   * For each partition, the sum of the hashes of all keys with their cells. Two nodes with equal
   * sums have equal cells, with near certainty. A sum does not depend on the order, and changes
   * with each write at no cost.
   */
  final long[] sums;

  /** Whether this node has all cells that it has acknowledged, and may answer reads. */
  boolean readable;

  public Keyspace(BucketSpec spec, ConflictRules rules, PartitionTable table) {
    this.spec = spec;
    this.id = spec.id();
    this.rules = rules;
    this.table = table;
    this.sums = new long[table.partitions()];
  }

  /** Returns which copy of a partition a node holds, from 0, or -1 if it holds none. */
  public int copyOf(int partition, int node) {
    for (int copy = 0; copy < table.replicas(); copy++) {
      if (table.hostIndex(partition, copy) == node) {
        return copy;
      }
    }
    return -1;
  }

  public boolean isReplica(int partition, int node) {
    return copyOf(partition, node) >= 0;
  }

  /** Returns whether this node may serve reads. */
  public boolean isReadable() {
    return readable;
  }

  /** Replaces a cell in the sum of its partition. Null stands for no cell. */
  void count(byte[] key, byte @Nullable [] before, byte @Nullable [] after) {
    long hash = KeyLayout.hash(key);
    sums[KeyLayout.partition(key)] += weight(hash, after) - weight(hash, before);
  }

  private long weight(long keyHash, byte @Nullable [] cell) {
    return cell == null ? 0 : Murmur3.hash64(keyHash ^ rules.digest(cell));
  }

  @Override
  public String toString() {
    return spec.toString();
  }
}
