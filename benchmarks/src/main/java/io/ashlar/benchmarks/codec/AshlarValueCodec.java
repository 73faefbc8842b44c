package io.ashlar.benchmarks.codec;

import io.ashlar.network.codec.CompactCodec;
import io.ashlar.network.codec.Format;
import io.ashlar.network.codec.JsonCodec;
import java.lang.reflect.Type;
import java.util.Objects;

/** One of Ashlar's codecs, with its defaults. */
record AshlarValueCodec(Format<Object> format) implements ValueCodec {
  static ValueCodec compact(Type type) {
    return new AshlarValueCodec(CompactCodec.ofDefaults().format(type));
  }

  static ValueCodec json(Type type) {
    return new AshlarValueCodec(JsonCodec.ofDefaults().format(type));
  }

  @Override
  public byte[] encode(Object value) {
    return format.encode(value);
  }

  @Override
  public Object decode(byte[] bytes) {
    return Objects.requireNonNull(format.decode(bytes));
  }
}
