package io.ashlar.benchmarks.codec;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import java.io.IOException;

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
  public byte[] encode(Schema message) throws IOException {
    return writer.writeValueAsBytes(message);
  }

  @Override
  public Schema decode(byte[] bytes) throws IOException {
    return reader.readValue(bytes);
  }
}
