package io.ashlar.kv.protocol;

import org.jspecify.annotations.Nullable;

/** A write that has no version yet. Immutable. */
public final class WriteRequest {
  /** See {@link KeyLayout}. */
  public final byte[] key;

  /** The new value, or null to delete. */
  public final byte @Nullable [] value;

  /** The versions that the writer has read, for buckets with siblings; null if there are none. */
  public final byte @Nullable [] context;

  /** How long the value exists; {@link Long#MAX_VALUE} for no limit. */
  public final long timeToLiveMillis;

  /** How many replicas must acknowledge the write. */
  public final int quorum;

  public WriteRequest(
      byte[] key,
      byte @Nullable [] value,
      byte @Nullable [] context,
      long timeToLiveMillis,
      int quorum) {
    this.key = key;
    this.value = value;
    this.context = context;
    this.timeToLiveMillis = timeToLiveMillis;
    this.quorum = quorum;
  }

  /** Returns the size of the value. */
  public int size() {
    return value == null ? 0 : value.length;
  }
}
