package io.ashlar.storage.lsm.tool;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;

/** Writes and parses the typed values of a {@link Notation}. Bytes are {@code {"hex":"00ff"}}. */
final class TypedJson {
  private static final String HEX = "hex";

  /** The JVM puts this character in the place of bytes that are invalid in the locale's charset. */
  private static final char UNDECODABLE = 0xFFFD;

  /**
   * A number or a boolean in its written form. Unlike a bare word, it is certainly not a string.
   */
  record Unquoted(String text) {
    @Override
    public String toString() {
      return text;
    }
  }

  private TypedJson() {}

  static void write(Object value, JsonGenerator json) {
    switch (value) {
      case List<?> components -> {
        json.writeStartArray();
        for (Object component : components) {
          write(component, json);
        }
        json.writeEndArray();
      }
      case byte[] bytes -> {
        json.writeStartObject();
        json.writeStringProperty(HEX, HexFormat.of().formatHex(bytes));
        json.writeEndObject();
      }
      case Boolean flag -> json.writeBoolean(flag);
      case Double real -> json.writeNumber(real);
      case Number whole -> json.writeNumber(whole.longValue());
      default -> json.writeString(value.toString());
    }
  }

  /**
   * Parses an argument, and leaves its scalars in their written form. A scalar on its own needs no
   * quotation marks, which a shell would remove.
   *
   * @throws IllegalArgumentException if it is garbled, or begins like JSON but is not a typed value
   */
  static Object parse(String argument) {
    if (argument.indexOf(UNDECODABLE) >= 0) {
      throw new IllegalArgumentException(
          argument
              + " has characters that your locale cannot decode; use a UTF-8 locale, or JSON escapes as in '\"M\\u00fcller\"'");
    }
    if (argument.isEmpty() || "[{\"".indexOf(argument.charAt(0)) < 0) {
      return argument;
    }
    try (JsonParser json = Text.JSON.createParser(ObjectReadContext.empty(), argument)) {
      json.nextToken();
      Object value = read(json);
      require(json.nextToken() == null);
      return value;
    } catch (JacksonException | IllegalArgumentException e) {
      throw new IllegalArgumentException(
          argument
              + " is not a key as scan prints them, such as '[\"ann\",7]', ann or '{\"hex\":\"00ff\"}'",
          e);
    }
  }

  private static Object read(JsonParser json) {
    if (json.hasToken(JsonToken.START_ARRAY)) {
      List<Object> components = new ArrayList<>();
      while (json.nextToken() != JsonToken.END_ARRAY) {
        components.add(read(json));
      }
      return components;
    }
    if (json.hasToken(JsonToken.START_OBJECT)) {
      require(HEX.equals(json.nextName()) && json.nextToken() == JsonToken.VALUE_STRING);
      byte[] bytes = HexFormat.of().parseHex(json.getString());
      require(json.nextToken() == JsonToken.END_OBJECT);
      return bytes;
    }
    require(!json.hasToken(JsonToken.VALUE_NULL));
    return json.hasToken(JsonToken.VALUE_STRING)
        ? json.getString()
        : new Unquoted(json.getString());
  }

  private static void require(boolean isExpected) {
    if (!isExpected) {
      throw new IllegalArgumentException("unexpected JSON");
    }
  }
}
