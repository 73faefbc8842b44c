package io.ashlar.benchmarks.codec;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import java.io.IOException;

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
  public byte[] encode(Object value) throws IOException {
    return writer.writeValueAsBytes(value);
  }

  @Override
  public Object decode(byte[] bytes) throws IOException {
    return reader.readValue(bytes);
  }
}
