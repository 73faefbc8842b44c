package io.ashlar.network.codec;

import io.ashlar.network.bytes.ByteInput;
import org.jspecify.annotations.Nullable;

/** The compact format of one type. Every value has at least one byte, also null. */
abstract class Shape implements Format<Object> {
  /** The value of a record's component that the sender does not know. */
  @Nullable Object absent() {
    return null;
  }

  /** Reads a component, or returns its default if the record ends before it. */
  final @Nullable Object readOrAbsent(ByteInput in) {
    return in.remaining() > 0 ? read(in) : absent();
  }
}
