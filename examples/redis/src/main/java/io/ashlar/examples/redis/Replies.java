package io.ashlar.examples.redis;

import io.ashlar.network.Connection;
import io.ashlar.network.bytes.ByteOutput;
import org.jspecify.annotations.Nullable;

/** The replies that a client has not been sent yet. RESP3 adds types for null, maps and doubles. */
final class Replies {
  /** The limit for the replies that a client has not read, beyond which it is disconnected. */
  static final int MAX_BYTES = (int) Math.min(256 << 20, Runtime.getRuntime().maxMemory() / 16);

  /** A larger buffer is dropped after it has been sent, so an idle client holds little memory. */
  private static final int MAX_KEPT_BYTES = 64 << 10;

  private ByteOutput out = new ByteOutput(256);

  private int protocol = 2;

  int protocol() {
    return protocol;
  }

  void setProtocol(int version) {
    protocol = version;
  }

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

  /** Begins a map, whose keys and values follow in turn. */
  void map(int entries) {
    if (protocol == 3) {
      line('%', Integer.toString(entries));
    } else {
      array(2 * entries);
    }
  }

  /** Adds a formatted double, or nil. */
  void score(byte @Nullable [] digits) {
    if (protocol == 3 && digits != null) {
      line(',', Text.of(digits));
    } else {
      bulk(digits);
    }
  }

  /** Adds a binary string, or nil. */
  void bulk(byte @Nullable [] bytes) {
    if (protocol == 3 && bytes == null) {
      line('_', "");
      return;
    }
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
    if (out.array().length > MAX_KEPT_BYTES) {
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
