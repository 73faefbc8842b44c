package io.ashlar.raft;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.codec.Decoder;
import io.ashlar.network.codec.Format;
import io.ashlar.raft.wire.Fields;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Writes the description of a type before each value, so that other releases can decode it. */
final class DescribedFormat<T> {
  private static final int MAX_DECODERS = 64;

  private final Format<T> format;
  private final byte[] description;
  private final Map<ByteBuffer, Decoder<T>> decoders = new ConcurrentHashMap<>();

  DescribedFormat(Format<T> format) {
    this(format, format.description());
  }

  DescribedFormat(Format<T> format, byte[] description) {
    this.format = format;
    this.description = description;
  }

  byte[] encode(T value) {
    ByteOutput out = new ByteOutput(description.length + 64);
    out.writeArray(description);
    format.write(value, out);
    return out.toByteArray();
  }

  T decode(byte[] bytes) {
    ByteInput in = Fields.input(bytes);
    return decode(Fields.array(in), in);
  }

  @SuppressWarnings("NullAway") // null only if the application has encoded null
  T decode(byte[] writerDescription, ByteInput in) {
    if (Arrays.equals(writerDescription, description)) {
      return format.read(in);
    }
    if (decoders.size() > MAX_DECODERS) {
      decoders.clear();
    }
    return decoders
        .computeIfAbsent(
            ByteBuffer.wrap(writerDescription), key -> format.decoderOf(writerDescription))
        .read(in);
  }
}
