package io.ashlar.kv.node;

import io.ashlar.kv.Context;
import java.util.Arrays;
import java.util.Objects;

/** The versions that a read of one key has seen. Immutable. */
public final class KeyContext implements Context {
  private final byte[] key;
  private final byte[] seen;

  /** Creates a context. The arrays are not copied. */
  public KeyContext(byte[] key, byte[] seen) {
    this.key = key;
    this.seen = seen;
  }

  /** Returns the bytes for a write of a key, if the context belongs to it. */
  static byte[] seenOf(Context context, byte[] written) {
    if (Objects.requireNonNull(context, "context") instanceof KeyContext read
        && Arrays.equals(read.key, written)) {
      return read.seen;
    }
    throw new IllegalArgumentException(
        "the context comes from a read of another key or bucket: read this key first");
  }

  @Override
  public String toString() {
    return "Context[" + seen.length + " bytes]";
  }
}
