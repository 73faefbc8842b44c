package io.ashlar.benchmarks.codec;

import java.io.IOException;

/**
 * One way to encode {@link Schema#SAMPLE}.
 *
 * @param <T> the library's representation of the message
 */
interface MeasuredCodec<T> {
  static MeasuredCodec<?> of(String library) {
    return switch (library) {
      case "ashlar" -> new AshlarCodec();
      case "protobuf" -> new ProtobufCodec();
      case "json" -> new JacksonJsonCodec();
      default -> throw new IllegalArgumentException("unknown library: " + library);
    };
  }

  T sample();

  byte[] encode(T message) throws IOException;

  T decode(byte[] bytes) throws IOException;

  default T roundTrip() throws IOException {
    return decode(encode(sample()));
  }
}
