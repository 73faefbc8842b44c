package io.ashlar.raft.wire;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;

/**
 * The progress that one member has seen of another one. A directory that is behind it was rolled
 * back.
 *
 * @param id the other member's incarnation; 0 if it was never seen
 * @param run the number of its newest start
 * @param nonce the random number of that start
 * @param term its newest term
 * @param acknowledged the last entry that it has acknowledged in that term
 * @param committed the last committed entry that it has acknowledged in any term
 */
public record ObservedProgress(
    int id, long run, long nonce, long term, long acknowledged, long committed) {
  /** Stands for a member that was never seen. */
  public static final ObservedProgress NONE = new ObservedProgress(0, 0, 0, 0, 0, 0);

  /** Appends the fields. */
  public void write(ByteOutput out) {
    out.writeInt(id);
    for (long value : new long[] {run, nonce, term, acknowledged, committed}) {
      out.writeLong(value);
    }
  }

  /** Reads the fields. */
  public static ObservedProgress read(ByteInput in) {
    return new ObservedProgress(
        in.readInt(), in.readLong(), in.readLong(), in.readLong(), in.readLong(), in.readLong());
  }
}
