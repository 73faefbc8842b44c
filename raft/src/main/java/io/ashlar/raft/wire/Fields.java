package io.ashlar.raft.wire;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import io.ashlar.raft.protocol.Membership;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reads the fields of a message, all big-endian. Specified in {@code docs/formats/raft.md}. */
public final class Fields {
  private Fields() {}

  /**
   * Returns the body, or throws a {@link CodecException} if fewer than {@code bytes} bytes remain.
   */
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

  /** Returns a reader of an array. */
  public static ByteInput input(byte[] bytes) {
    return new ByteInput(bytes, 0, bytes.length);
  }

  /** Returns the number of a constant whose order is part of the format. */
  @SuppressWarnings("EnumOrdinal")
  public static byte number(Enum<?> constant) {
    return (byte) constant.ordinal();
  }

  /** Returns the constant with a number. */
  public static <E extends Enum<E>> E constant(E[] all, int number) {
    if (number < 0 || number >= all.length) {
      throw new CodecException(
          "unknown "
              + all[0].getDeclaringClass().getSimpleName()
              + " "
              + number
              + ": malformed, or of a newer release");
    }
    return all[number];
  }

  /** Reads a string that must be present. */
  public static String text(ByteInput in) {
    return present(in.readText());
  }

  /** Reads an array that must be present. */
  public static byte[] array(ByteInput in) {
    return present(in.readArray());
  }

  private static <T> T present(@Nullable T value) {
    if (value == null) {
      throw new CodecException("a field is missing");
    }
    return value;
  }

  /** Decodes a membership. */
  public static Membership membership(byte[] bytes) {
    try {
      return Membership.decode(bytes);
    } catch (IllegalArgumentException e) {
      throw new CodecException("a membership is malformed", e);
    }
  }

  /** Writes a count and the elements. */
  public static <T> void writeAll(ByteOutput out, Collection<T> elements, Consumer<T> writer) {
    out.writeVarint(elements.size());
    elements.forEach(writer);
  }

  /** Reads a count and the elements. */
  public static <T> List<T> readAll(ByteInput in, Supplier<T> reader) {
    List<T> elements = new ArrayList<>();
    for (long left = in.readVarint(); left > 0; left--) {
      elements.add(reader.get());
    }
    return elements;
  }
}
