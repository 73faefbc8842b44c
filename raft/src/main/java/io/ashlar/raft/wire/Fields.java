package io.ashlar.raft.wire;

import io.ashlar.network.bytes.CodecException;
import java.nio.ByteBuffer;

/** Reads the fields of a message, all big-endian. Specified in {@code docs/formats/raft.md}. */
public final class Fields {
  private Fields() {}

  /** Returns the body if it has at least some bytes left. */
  static ByteBuffer need(ByteBuffer body, int bytes) {
    if (body.remaining() < bytes) {
      throw new CodecException("a message has " + body.remaining() + " bytes left, needs " + bytes);
    }
    return body;
  }

  /** Returns a copy of all bytes that are left. */
  static byte[] rest(ByteBuffer body) {
    byte[] bytes = new byte[body.remaining()];
    body.get(bytes);
    return bytes;
  }
}
