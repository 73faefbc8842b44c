package io.ashlar.network.codec;

import io.ashlar.network.bytes.ByteOutput;
import java.io.IOException;
import java.io.OutputStream;

/**
 * Takes the tokens of one JSON document, and prints them with either version of Jackson. Not
 * thread-safe.
 */
interface JsonSink extends AutoCloseable {
  /** One version of Jackson. Thread-safe. */
  interface Factory {
    /** Returns a sink that appends UTF-8 to an output, at the latest when it is closed. */
    JsonSink open(ByteOutput out) throws IOException;

    /** Encodes a name of ASCII letters and digits once, for {@link #encodedName}. */
    Object encode(String name);

    /** Returns whether Jackson has thrown an exception, for example at its limit of nesting. */
    boolean hasThrown(Exception failure);
  }

  void startObject() throws IOException;

  void endObject() throws IOException;

  void startArray() throws IOException;

  void endArray() throws IOException;

  void name(String name) throws IOException;

  void encodedName(Object name) throws IOException;

  void string(String value) throws IOException;

  void integer(long value) throws IOException;

  void fraction(double value) throws IOException;

  /** Writes a float with its own few digits, which those of its double would exceed. */
  void shortFraction(float value) throws IOException;

  /** Writes a number that is already text. */
  void digits(String value) throws IOException;

  void bool(boolean value) throws IOException;

  void nothing() throws IOException;

  @Override
  void close() throws IOException;

  /** Returns a stream that appends to an output. */
  static OutputStream streamTo(ByteOutput out) {
    return new OutputStream() {
      @Override
      public void write(int value) {
        out.writeByte(value);
      }

      @Override
      public void write(byte[] bytes, int offset, int length) {
        out.writeBytes(bytes, offset, length);
      }
    };
  }
}
