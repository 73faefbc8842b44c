package io.ashlar.kv.protocol;

import io.ashlar.kv.BucketStorage;
import io.ashlar.loadbalancer.hash.Murmur3;

/**
 * The definition of a bucket, which is the same on all nodes.
 *
 * @param name the name
 * @param siblings whether concurrent values are kept; otherwise the last write wins
 * @param storage where the replicas are
 * @param replicas how many nodes hold each key
 * @param writeQuorum how many of them acknowledge a write, unless a call chooses another number
 */
public record BucketSpec(
    String name, boolean siblings, BucketStorage storage, int replicas, int writeQuorum) {
  /**
   * Returns the number that identifies the bucket in keys and messages. It depends on the whole
   * definition, so nodes that define a bucket differently never mix their data.
   */
  public int id() {
    return Murmur3.hash32(
        name + '\0' + siblings + '\0' + storage + '\0' + replicas + '\0' + writeQuorum, 0);
  }
}
