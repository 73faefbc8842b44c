package io.ashlar.kv.replica;

import io.ashlar.kv.protocol.Fields;
import io.ashlar.loadbalancer.hash.Murmur3;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import java.util.List;

/**
 * The state of a shard as its replica reports it.
 *
 * @param root the Merkle root hash
 * @param high the greatest counter that the shard has seen
 * @param sealed the counter up to which the replica rejects writes as delayed
 * @param synced the counter up to which the replica has the writes of all replicas
 * @param purged the purge floor, up to which tombstones are removed
 */
record ShardSummary(int partition, long root, long high, long sealed, long synced, long purged) {
  void write(ByteOutput out) {
    out.writeVarint(partition);
    out.writeLong(root);
    out.writeVarint(high);
    out.writeVarint(high - sealed);
    out.writeVarint(sealed - synced);
    out.writeVarint(sealed - purged);
  }

  static ShardSummary read(ByteInput in) {
    int partition = Fields.readInt(in);
    long root = in.readLong();
    long high = in.readVarint();
    long sealed = high - in.readVarint();
    return new ShardSummary(
        partition, root, high, sealed, sealed - in.readVarint(), sealed - in.readVarint());
  }

  /** Returns a 64-bit hash of the summaries. */
  static long fingerprint(List<ShardSummary> summaries) {
    return Murmur3.hash64(Fields.encode(out -> summaries.forEach(summary -> summary.write(out))));
  }
}
