package io.ashlar.raft.map;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.raft.wire.Fields;
import java.util.Arrays;
import java.util.List;

/**
 * An entry of a {@link ReplicatedMap}.
 *
 * @param key the key
 * @param value a copy of the value
 * @param createRevision the revision that created the key
 * @param revision the revision of its last change. Revisions increase over all keys, with gaps
 * @param lease the {@linkplain Lease#id id} of the lease to which the key is attached, or 0
 */
@SuppressWarnings("ArrayRecordComponent") // equals and hashCode compare the bytes
public record KeyValue(String key, byte[] value, long createRevision, long revision, long lease) {
  int size() {
    return sizeOf(key, value.length);
  }

  /** Returns an upper bound on the encoded size of an entry. */
  static int sizeOf(String key, int valueBytes) {
    // A char takes at most 3 bytes in UTF-8, and 64 bytes cover the lengths and the three numbers.
    return 3 * key.length() + valueBytes + 64;
  }

  void write(ByteOutput out) {
    out.writeText(key);
    out.writeArray(value);
    out.writeVarint(createRevision);
    out.writeVarint(revision);
    out.writeVarint(lease);
  }

  static KeyValue read(ByteInput in) {
    return new KeyValue(
        Fields.text(in), Fields.array(in), in.readVarint(), in.readVarint(), in.readVarint());
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof KeyValue entry
        && key.equals(entry.key)
        && Arrays.equals(value, entry.value)
        && List.of(createRevision, revision, lease)
            .equals(List.of(entry.createRevision, entry.revision, entry.lease));
  }

  @Override
  public int hashCode() {
    return 31 * key.hashCode() + Long.hashCode(revision);
  }

  @Override
  public String toString() {
    return key + " (" + value.length + " B, revision " + revision + ")";
  }
}
