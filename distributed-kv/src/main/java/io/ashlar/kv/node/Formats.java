package io.ashlar.kv.node;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.codec.CompactCodec;
import io.ashlar.network.codec.Format;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The formats of keys and values: that of rpc for all types, except that arrays stay as they are.
 */
final class Formats {
  private Formats() {}

  @SuppressWarnings("unchecked") // the format of byte[] reads and writes byte[]
  static <T> Format<T> of(Class<T> type) {
    return type == byte[].class
        ? (Format<T>) new PlainBytes()
        : CompactCodec.ofDefaults().format(type);
  }

  /** Bytes without a length, copied once each way. */
  private static final class PlainBytes implements Format<byte[]> {
    @Override
    public byte[] encode(byte @Nullable [] value) {
      return Objects.requireNonNull(value, "value").clone();
    }

    @Override
    public byte[] decode(byte[] bytes) {
      return bytes;
    }

    @Override
    public void write(byte @Nullable [] value, ByteOutput out) {
      out.writeBytes(Objects.requireNonNull(value, "value"), 0, value.length);
    }

    @Override
    public byte[] read(ByteInput in) {
      byte[] bytes = new byte[in.remaining()];
      System.arraycopy(in.array(), in.position(), bytes, 0, bytes.length);
      in.skip(bytes.length);
      return bytes;
    }
  }
}
