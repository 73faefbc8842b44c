package io.ashlar.benchmarks.codec;

import java.io.IOException;

/**
 * Encodes the values of one class into new arrays. Each library has a class of its own, so that a
 * fork loads no other library. Not thread-safe.
 */
interface ValueCodec {
  static ValueCodec of(String library, Class<?> type) {
    return switch (library) {
      case "ashlar" -> AshlarValueCodec.compact(type);
      case "ashlar-json" -> AshlarValueCodec.json(type);
      case "kryo" -> new KryoCodec(type);
      case "fory" -> new ForyCodec();
      case "json" -> new JacksonValueCodec(type);
      default -> throw new IllegalArgumentException("unknown library: " + library);
    };
  }

  byte[] encode(Object value) throws IOException;

  Object decode(byte[] bytes) throws IOException;
}
