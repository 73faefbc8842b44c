package io.ashlar.benchmarks.codec;

import io.ashlar.network.codec.CompactCodec;
import io.ashlar.network.codec.Format;
import java.util.Objects;

/** The compact codec, which is the default of Ashlar's RPC. */
final class AshlarCodec implements MeasuredCodec<Schema> {
  private final Format<Schema> format = CompactCodec.ofDefaults().format(Schema.class);

  @Override
  public Schema sample() {
    return Schema.SAMPLE;
  }

  @Override
  public byte[] encode(Schema message) {
    return format.encode(message);
  }

  @Override
  public Schema decode(byte[] bytes) {
    return Objects.requireNonNull(format.decode(bytes));
  }
}
