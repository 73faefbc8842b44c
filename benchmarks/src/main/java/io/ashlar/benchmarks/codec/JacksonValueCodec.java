package io.ashlar.benchmarks.codec;

import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;

/** Jackson's data binding, with a reader and a writer that are bound to the class. */
final class JacksonValueCodec implements ValueCodec {
  private final ObjectWriter writer;
  private final ObjectReader reader;

  JacksonValueCodec(Class<?> type) {
    ObjectMapper mapper = new ObjectMapper();
    writer = mapper.writerFor(type);
    reader = mapper.readerFor(type);
  }

  @Override
  public byte[] encode(Object value) {
    return writer.writeValueAsBytes(value);
  }

  @Override
  public Object decode(byte[] bytes) {
    return reader.readValue(bytes);
  }
}
