package io.ashlar.network.bytes;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Writes binary values to a byte array that grows as needed. Numbers of fixed size are big-endian.
 * Not thread-safe.
 */
public final class ByteOutput {
  /** The maximum nesting depth of blocks, which protects the stack of a reader. */
  public static final int MAX_DEPTH = 64;

  /** Set in each byte of a varint except the last. */
  private static final int CONTINUATION_BIT = 0x80;

  private static final int MAX_ASCII = 0x7F;

  /** Beyond this length, the JDK's encoder beats a loop over {@code charAt}, despite its copy. */
  private static final int MAX_SHORT_TEXT = 64;

  /** Some JVMs cannot allocate larger arrays. */
  private static final int MAX_CAPACITY = Integer.MAX_VALUE - 8;

  static final VarHandle INTS =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
  static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private byte[] bytes;
  private int position;
  private int depth;
  private boolean keepsUnpairedSurrogates;
  private @Nullable CollectionKinds collectionKinds;
  private @Nullable SharedObjects sharedObjects;

  /**
   * Creates an empty output.
   *
   * @param capacity the expected number of bytes
   */
  public ByteOutput(int capacity) {
    bytes = new byte[Math.max(capacity, 1)];
  }

  /**
   * Lets {@link #writeExactText} write half of a surrogate pair, in WTF-8, for data that must never
   * be rejected. Valid strings keep their bytes. The reader needs {@link
   * ByteInput#keepUnpairedSurrogates}.
   *
   * @return this output
   */
  public ByteOutput keepUnpairedSurrogates() {
    keepsUnpairedSurrogates = true;
    return this;
  }

  /**
   * Makes the codecs note the kinds of the collections that they write. The bytes stay the same.
   *
   * @param kinds receives the notes
   * @return this output
   */
  public ByteOutput keepCollectionKinds(CollectionKinds kinds) {
    collectionKinds = Objects.requireNonNull(kinds, "kinds");
    return this;
  }

  /** {@return the argument of {@link #keepCollectionKinds}, or null} */
  public @Nullable CollectionKinds collectionKinds() {
    return collectionKinds;
  }

  /**
   * Makes the compact codec note the mutable objects that it writes more than once. The bytes stay
   * the same.
   *
   * @param shared receives the notes
   * @return this output
   */
  public ByteOutput keepSharedObjects(SharedObjects shared) {
    sharedObjects = Objects.requireNonNull(shared, "shared");
    return this;
  }

  /** {@return the argument of {@link #keepSharedObjects}, or null} */
  public @Nullable SharedObjects sharedObjects() {
    return sharedObjects;
  }

  /**
   * Returns the number of bytes written.
   *
   * @return the length of the content
   */
  public int size() {
    return position;
  }

  /**
   * Returns the array that holds the content, without copying it.
   *
   * @return an array whose first {@link #size} bytes are the content, until more is written
   */
  public byte[] array() {
    return bytes;
  }

  /**
   * Returns the content.
   *
   * @return a copy
   */
  public byte[] toByteArray() {
    return Arrays.copyOf(bytes, position);
  }

  /** Discards the content, and keeps the array for reuse. */
  public void clear() {
    position = 0;
    depth = 0;
  }

  /**
   * Writes one byte.
   *
   * @param value the lowest eight bits are written
   */
  public void writeByte(int value) {
    ensure(1);
    bytes[position++] = (byte) value;
  }

  /**
   * Writes four bytes.
   *
   * @param value any number
   */
  public void writeInt(int value) {
    ensure(4);
    INTS.set(bytes, position, value);
    position += 4;
  }

  /**
   * Writes eight bytes.
   *
   * @param value any number
   */
  public void writeLong(long value) {
    ensure(Long.BYTES);
    LONGS.set(bytes, position, value);
    position += Long.BYTES;
  }

  /**
   * Writes a number with seven bits in each byte, the lowest first (LEB128). Small numbers need few
   * bytes, negative ones ten.
   *
   * @param value any number, taken as unsigned
   */
  public void writeVarint(long value) {
    if ((value & ~0x7FL) == 0) {
      writeByte((int) value);
      return;
    }
    if (bytes.length - position < ByteInput.MAX_VARINT_BYTES) {
      ensure(sizeOfVarint(value)); // Only near the end is the exact size worth computing.
    }
    position = putVarint(bytes, position, value);
  }

  /**
   * Writes a signed number in ZigZag encoding, so that values near zero need few bytes: 0, -1, 1,
   * -2 become 0, 1, 2, 3.
   *
   * @param value any number
   */
  public void writeSigned(long value) {
    writeVarint(zigzag(value));
  }

  /**
   * Writes each number as {@link #writeSigned(long)} does.
   *
   * @param values any numbers
   */
  public void writeAllSigned(long[] values) {
    for (int from = 0; from < values.length; ) {
      // These numbers fit even at their longest, so they need no check of the capacity.
      int fitting = (bytes.length - position) / ByteInput.MAX_VARINT_BYTES;
      int to = from + Math.min(fitting, values.length - from);
      byte[] target = bytes;
      int at = position;
      for (int i = from; i < to; i++) {
        at = putVarint(target, at, zigzag(values[i]));
      }
      position = at;
      from = to;
      if (fitting == 0) {
        writeSigned(values[from++]);
      }
    }
  }

  /**
   * Writes the four bytes of {@link Float#floatToIntBits} for each number.
   *
   * @param values any numbers
   */
  public void writeFloats(float[] values) {
    ensure((long) values.length * Float.BYTES);
    byte[] target = bytes;
    int start = position;
    for (int i = 0; i < values.length; i++) {
      INTS.set(target, start + i * Float.BYTES, Float.floatToIntBits(values[i]));
    }
    position += values.length * Float.BYTES;
  }

  /**
   * Writes bytes without their length.
   *
   * @param source the array
   * @param offset the first byte
   * @param length the number of bytes
   */
  public void writeBytes(byte[] source, int offset, int length) {
    ensure(length);
    System.arraycopy(source, offset, bytes, position, length);
    position += length;
  }

  /**
   * Writes a string as its UTF-8 length plus one, followed by its bytes. Null is written as a zero.
   *
   * @param text a string or null; an unpaired surrogate becomes a question mark
   */
  public void writeText(@Nullable String text) {
    if (text == null) {
      writeByte(0);
    } else if (!tryWriteShortAscii(text)) {
      writeArray(text.getBytes(StandardCharsets.UTF_8));
    }
  }

  /**
   * Writes a string as {@link #writeText} does, but only if it can be read back unchanged.
   *
   * @param text a string or null
   * @throws CodecException if the string has half of a surrogate pair, unless this output
   *     {@linkplain #keepUnpairedSurrogates keeps} those
   */
  public void writeExactText(@Nullable String text) {
    if (text == null) {
      writeByte(0);
    } else if (!tryWriteShortAscii(text)) {
      byte[] utf8 = Utf8.tryEncode(text);
      if (utf8 == null && !keepsUnpairedSurrogates) {
        throw new CodecException(
            "a string has half of a surrogate pair at index "
                + Utf8.indexOfUnpairedSurrogate(text)
                + ", which UTF-8 cannot encode; cut strings between code points");
      }
      writeArray(utf8 == null ? Wtf8.encode(text) : utf8);
    }
  }

  @SuppressWarnings("deprecation") // No other method copies a string into an existing byte array.
  private boolean tryWriteShortAscii(String text) {
    int length = text.length();
    if (length > MAX_SHORT_TEXT) {
      return false;
    }
    int bits = 0;
    for (int i = 0; i < length; i++) {
      bits |= text.charAt(i);
    }
    if (bits > MAX_ASCII) {
      return false;
    }
    writeVarint(length + 1L);
    ensure(length);
    text.getBytes(0, length, bytes, position);
    position += length;
    return true;
  }

  /**
   * Writes an array: its length plus one, then the bytes. Null is a zero.
   *
   * @param source the array
   */
  public void writeArray(byte @Nullable [] source) {
    if (source == null) {
      writeByte(0);
    } else {
      writeVarint(source.length + 1L);
      writeBytes(source, 0, source.length);
    }
  }

  /**
   * Begins a block that is preceded by its length plus one.
   *
   * @param expectedLength the estimated block length, which determines how many bytes are reserved
   *     for the length prefix
   * @return the block, for {@link #endBlock}
   * @throws CodecException if blocks are nested too deeply, as in a list that contains itself
   */
  public int beginBlock(int expectedLength) {
    if (++depth > MAX_DEPTH) {
      throw new CodecException("values are nested more than " + MAX_DEPTH + " times");
    }
    int reserved = sizeOfVarint(expectedLength + 1L);
    ensure(reserved);
    position += reserved;
    return position;
  }

  /**
   * Ends a block and writes its length. The block is moved only if the length needs a different
   * number of bytes than were reserved.
   *
   * @param start returned by {@link #beginBlock}
   * @param expectedLength passed to {@link #beginBlock}
   * @return the estimate to use for the next similar block
   */
  public int endBlock(int start, int expectedLength) {
    depth--;
    int length = position - start;
    int reserved = sizeOfVarint(expectedLength + 1L);
    int more = sizeOfVarint(length + 1L) - reserved;
    if (more != 0) {
      ensure(more);
      System.arraycopy(bytes, start, bytes, start + more, length);
      if (collectionKinds != null) {
        collectionKinds.move(start, more);
      }
      if (sharedObjects != null) {
        sharedObjects.move(start, more);
      }
    }
    position = start - reserved;
    writeVarint(length + 1L);
    position += length;
    return more == 0 ? expectedLength : length;
  }

  /** Returns how many bytes {@link #writeVarint} writes: one for each seven bits. */
  private static int sizeOfVarint(long value) {
    if ((value & ~0x7FL) == 0) {
      return 1; // Most blocks are short, and each asks three times.
    }
    int bits = Long.SIZE - Long.numberOfLeadingZeros(value);
    return (bits + 6) / 7;
  }

  /** Stores a varint for which there is capacity, and returns the index after it. */
  private static int putVarint(byte[] target, int index, long value) {
    int at = index;
    long rest = value;
    while ((rest & ~0x7FL) != 0) {
      target[at++] = (byte) (rest | CONTINUATION_BIT);
      rest >>>= 7;
    }
    target[at] = (byte) rest;
    return at + 1;
  }

  private static long zigzag(long value) {
    return (value << 1) ^ (value >> 63);
  }

  private void ensure(long more) {
    if (bytes.length - position < more) {
      long needed = position + more;
      if (needed > MAX_CAPACITY) {
        throw new CodecException("the value needs more than " + needed + " bytes");
      }
      bytes =
          Arrays.copyOf(bytes, (int) Math.min(MAX_CAPACITY, Math.max(needed, 2L * bytes.length)));
    }
  }
}
