package io.ashlar.examples.redis;

import io.ashlar.network.Connection;
import io.ashlar.network.bytes.ByteOutput;
import org.jspecify.annotations.Nullable;

/** Replies in RESP2 that have not been sent yet. */
final class Replies {
  /** The limit for the replies that a client has not read, beyond which it is disconnected. */
  static final int MAX_BYTES = (int) Math.min(256 << 20, Runtime.getRuntime().maxMemory() / 16);

  private static final int KEPT_BYTES = 64 << 10;

  private ByteOutput out = new ByteOutput(256);

  void status(String text) {
    line('+', text);
  }

  void error(String text) {
    line('-', text.replace('\r', ' ').replace('\n', ' '));
  }

  void integer(long number) {
    line(':', Long.toString(number));
  }

  void array(int length) {
    line('*', Integer.toString(length));
  }

  /** Adds a binary string, or nil. */
  void bulk(byte @Nullable [] bytes) {
    line('$', Integer.toString(bytes == null ? -1 : bytes.length));
    if (bytes != null && !isOverflowing()) {
      out.writeBytes(bytes, 0, bytes.length);
      endLine();
    }
  }

  /** Returns whether the replies exceed the limit. They are incomplete then. */
  boolean isOverflowing() {
    return out.size() > MAX_BYTES;
  }

  void sendTo(Connection connection) {
    if (out.size() > 0) {
      connection.write(out.array(), 0, out.size());
      connection.flush();
    }
    clear();
  }

  void clear() {
    if (out.array().length > KEPT_BYTES) {
      out = new ByteOutput(256);
    }
    out.clear();
  }

  @Override
  public String toString() {
    return Text.of(out.toByteArray());
  }

  private void line(char type, String text) {
    out.writeByte(type);
    for (int i = 0; i < text.length(); i++) {
      out.writeByte(text.charAt(i));
    }
    endLine();
  }

  private void endLine() {
    out.writeByte('\r');
    out.writeByte('\n');
  }
}
