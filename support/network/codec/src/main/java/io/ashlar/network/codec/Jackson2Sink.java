package io.ashlar.network.codec;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.io.SerializedString;
import io.ashlar.network.bytes.ByteOutput;
import java.io.IOException;

/** The generator of Jackson 2. This class is loaded only if that is present. */
record Jackson2Sink(JsonGenerator generator) implements JsonSink {
  private static final JsonFactory JSON = Jackson2Formats.newFactory();

  static Factory factory() {
    return new Factory() {
      @Override
      public JsonSink open(ByteOutput out) throws IOException {
        return new Jackson2Sink(JSON.createGenerator(JsonSink.streamTo(out)));
      }

      @Override
      public Object encode(String name) {
        return new SerializedString(name);
      }

      @Override
      public boolean hasThrown(Exception failure) {
        return failure instanceof IOException;
      }
    };
  }

  @Override
  public void startObject() throws IOException {
    generator.writeStartObject();
  }

  @Override
  public void endObject() throws IOException {
    generator.writeEndObject();
  }

  @Override
  public void startArray() throws IOException {
    generator.writeStartArray();
  }

  @Override
  public void endArray() throws IOException {
    generator.writeEndArray();
  }

  @Override
  public void name(String name) throws IOException {
    generator.writeFieldName(name);
  }

  @Override
  public void encodedName(Object name) throws IOException {
    generator.writeFieldName((SerializedString) name);
  }

  @Override
  public void string(String value) throws IOException {
    generator.writeString(value);
  }

  @Override
  public void integer(long value) throws IOException {
    generator.writeNumber(value);
  }

  @Override
  public void fraction(double value) throws IOException {
    generator.writeNumber(value);
  }

  @Override
  public void shortFraction(float value) throws IOException {
    generator.writeNumber(value);
  }

  @Override
  public void digits(String value) throws IOException {
    generator.writeNumber(value);
  }

  @Override
  public void bool(boolean value) throws IOException {
    generator.writeBoolean(value);
  }

  @Override
  public void nothing() throws IOException {
    generator.writeNull();
  }

  @Override
  public void close() throws IOException {
    generator.close();
  }
}
