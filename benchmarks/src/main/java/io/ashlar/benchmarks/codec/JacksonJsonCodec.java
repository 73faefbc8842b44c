package io.ashlar.benchmarks.codec;

import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;

/** JSON, with Jackson's default mapping. */
final class JacksonJsonCodec implements MeasuredCodec<Schema> {
  private final ObjectMapper mapper = new ObjectMapper();
  private final ObjectWriter writer = mapper.writerFor(Schema.class);
  private final ObjectReader reader = mapper.readerFor(Schema.class);

  @Override
  public Schema sample() {
    return Schema.SAMPLE;
  }

  @Override
  public byte[] encode(Schema message) {
    return writer.writeValueAsBytes(message);
  }

  @Override
  public Schema decode(byte[] bytes) {
    return reader.readValue(bytes);
  }
}
