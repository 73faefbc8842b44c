package io.ashlar.messaging.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.messaging.Envelope;
import io.ashlar.messaging.MessagingException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Encodes an envelope for the database: a version byte, the key, the number of headers, their names
 * and values, and the payload. Each string and the payload are preceded by their length.
 */
public final class EnvelopeFormat {
  private static final byte VERSION = 1;

  /** The length that represents a null key, or the missing payload of a tombstone. */
  private static final int ABSENT = -1;

  private EnvelopeFormat() {}

  public static byte[] encode(Envelope envelope) {
    return encode(envelope, 0).array();
  }

  /** Returns a buffer with the envelope, positioned at a prefix that the caller fills. */
  public static ByteBuffer encode(Envelope envelope, int prefixBytes) {
    List<byte[]> fields = new ArrayList<>();
    envelope
        .headers()
        .forEach((name, value) -> {
          fields.add(name.getBytes(UTF_8));
          fields.add(value.getBytes(UTF_8));
        });
    fields.add(envelope.payload());
    String key = envelope.key();
    byte[] keyBytes = key == null ? new byte[0] : key.getBytes(UTF_8);
    int size = prefixBytes + 1 + 2 * Integer.BYTES + keyBytes.length;
    for (byte[] field : fields) {
      size = Math.addExact(size, Integer.BYTES + field.length);
    }
    ByteBuffer buffer = ByteBuffer.allocate(size).position(prefixBytes).put(VERSION);
    buffer.putInt(key == null ? ABSENT : keyBytes.length).put(keyBytes);
    buffer.putInt(envelope.headers().size());
    fields.forEach(field -> buffer.putInt(field.length).put(field));
    if (envelope.isTombstone()) {
      buffer.putInt(size - Integer.BYTES, ABSENT);
    }
    return buffer.rewind();
  }

  public static Envelope decode(byte[] bytes) {
    return decode(ByteBuffer.wrap(bytes));
  }

  /** Reads the next envelope of a buffer. */
  public static Envelope decode(ByteBuffer buffer) {
    try {
      byte version = buffer.get();
      if (version != VERSION) {
        throw new MessagingException(
            "a stored envelope has version "
                + version
                + ", but this release of Ashlar reads only"
                + " version "
                + VERSION
                + ": upgrade the application",
            null);
      }
      int keyLength = buffer.getInt();
      String key = keyLength == ABSENT ? null : new String(field(buffer, keyLength), UTF_8);
      Map<String, String> headers = new HashMap<>();
      for (int left = buffer.getInt(); left > 0; left--) {
        headers.put(string(buffer), string(buffer));
      }
      int length = buffer.getInt();
      return new Envelope(key, headers, length == ABSENT ? null : field(buffer, length));
    } catch (BufferUnderflowException e) {
      throw new MessagingException("a stored envelope is corrupt at byte " + buffer.position(), e);
    }
  }

  private static String string(ByteBuffer buffer) {
    return new String(field(buffer, buffer.getInt()), UTF_8);
  }

  private static byte[] field(ByteBuffer buffer, int length) {
    if (length < 0 || length > buffer.remaining()) {
      throw new BufferUnderflowException();
    }
    byte[] field = new byte[length];
    buffer.get(field);
    return field;
  }
}
