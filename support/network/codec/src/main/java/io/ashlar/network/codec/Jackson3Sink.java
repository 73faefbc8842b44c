package io.ashlar.network.codec;

import io.ashlar.network.bytes.ByteOutput;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.io.SerializedString;
import tools.jackson.core.json.JsonFactory;

/** The generator of Jackson 3. This class is loaded only if that is present. */
record Jackson3Sink(JsonGenerator generator) implements JsonSink {
  private static final JsonFactory JSON = Jackson3Formats.newFactory();

  static Factory factory() {
    return new Factory() {
      @Override
      public JsonSink open(ByteOutput out) {
        return new Jackson3Sink(
            JSON.createGenerator(ObjectWriteContext.empty(), JsonSink.streamTo(out)));
      }

      @Override
      public Object encode(String name) {
        return new SerializedString(name);
      }

      @Override
      public boolean hasThrown(Exception failure) {
        return failure instanceof JacksonException;
      }
    };
  }

  @Override
  public void startObject() {
    generator.writeStartObject();
  }

  @Override
  public void endObject() {
    generator.writeEndObject();
  }

  @Override
  public void startArray() {
    generator.writeStartArray();
  }

  @Override
  public void endArray() {
    generator.writeEndArray();
  }

  @Override
  public void name(String name) {
    generator.writeName(name);
  }

  @Override
  public void encodedName(Object name) {
    generator.writeName((SerializedString) name);
  }

  @Override
  public void string(String value) {
    generator.writeString(value);
  }

  @Override
  public void integer(long value) {
    generator.writeNumber(value);
  }

  @Override
  public void fraction(double value) {
    generator.writeNumber(value);
  }

  @Override
  public void shortFraction(float value) {
    generator.writeNumber(value);
  }

  @Override
  public void digits(String value) {
    generator.writeNumber(value);
  }

  @Override
  public void bool(boolean value) {
    generator.writeBoolean(value);
  }

  @Override
  public void nothing() {
    generator.writeNull();
  }

  @Override
  public void close() {
    generator.close();
  }
}
