package io.ashlar.kv.protocol;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reads and writes the fields that several formats have. Readers throw {@link CodecException}. */
@SuppressWarnings("EnumOrdinal") // the order of the constants is part of the formats
public final class Fields {
  private Fields() {}

  public static ByteInput input(byte[] bytes) {
    return new ByteInput(bytes, 0, bytes.length);
  }

  /** Returns the bytes that a writer produces. */
  public static byte[] encode(Consumer<ByteOutput> writer) {
    ByteOutput out = new ByteOutput(64);
    writer.accept(out);
    return out.toByteArray();
  }

  public static void writeEnum(ByteOutput out, Enum<?> constant) {
    out.writeByte(constant.ordinal());
  }

  public static <E> E readEnum(ByteInput in, E[] constants) {
    int number = in.readByte();
    if (number < 0 || number >= constants.length) {
      throw new CodecException("the constant " + number + " is unknown to this release");
    }
    return constants[number];
  }

  public static void writeBoolean(ByteOutput out, boolean value) {
    out.writeByte(value ? 1 : 0);
  }

  public static boolean readBoolean(ByteInput in) {
    return in.readByte() != 0;
  }

  /** Reads a varint that is a non-negative {@code int}. */
  public static int readInt(ByteInput in) {
    long number = in.readVarint();
    if (number < 0 || number > Integer.MAX_VALUE) {
      throw new CodecException("the number " + number + " is out of range");
    }
    return (int) number;
  }

  public static String readText(ByteInput in) {
    return present(in.readText());
  }

  public static byte[] readArray(ByteInput in) {
    return present(in.readArray());
  }

  /**
   * Writes the length prefix of a byte array, as {@link ByteInput#readLength} expects it. The
   * prefix is the length plus one, because 0 stands for null.
   */
  static void writeLength(ByteOutput out, int length) {
    out.writeVarint(length + 1L);
  }

  /** Reads the length prefix of a byte array, and treats a null array as empty. */
  static int readLength(ByteInput in) {
    return Math.max(0, in.readLength());
  }

  /** Returns a copy of the bytes that are left. */
  public static byte[] rest(ByteInput in) {
    return Arrays.copyOfRange(in.array(), in.position(), in.position() + in.remaining());
  }

  /** Returns a field that must not be null. */
  public static <T> T present(@Nullable T field) {
    if (field == null) {
      throw new CodecException("a field is missing");
    }
    return field;
  }

  public static <T> void writeList(ByteOutput out, Collection<T> items, Consumer<T> writer) {
    out.writeVarint(items.size());
    items.forEach(writer);
  }

  /** Reads a list whose items have at least one byte each. */
  public static <T> List<T> readList(ByteInput in, Supplier<T> reader) {
    List<T> items = new ArrayList<>();
    for (int left = readInt(in); left > 0; left--) {
      items.add(reader.get());
    }
    return List.copyOf(items);
  }

  /** Reads the version of a format, and rejects any but the given one. */
  public static void requireVersion(ByteInput in, int version, String subject) {
    int found = in.readByte();
    if (found != version) {
      throw new CodecException(
          subject + " has the format version " + found + ", this release reads " + version);
    }
  }
}
