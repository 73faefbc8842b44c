package io.ashlar.network.bytes;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads binary values from a byte array. It is the counterpart of {@link ByteOutput}.
 *
 * <p>The bytes may come from an attacker. Each length is compared with the bytes that are left
 * before anything is allocated, and truncated input causes a {@link CodecException}. Not
 * thread-safe.
 */
public final class ByteInput {
  static final int MAX_VARINT_BYTES = 10;

  /** What the UTF-8 decoder returns for malformed bytes. */
  private static final int REPLACEMENT = 0xFFFD;

  private byte[] bytes;
  private int position;
  private int limit;
  private int depth;
  private boolean keepsUnpairedSurrogates;
  private @Nullable CollectionKinds collectionKinds;
  private @Nullable SharedObjects sharedObjects;

  /**
   * Creates an input.
   *
   * @param bytes the array; is not copied
   * @param offset the first byte
   * @param length the number of bytes
   */
  public ByteInput(byte[] bytes, int offset, int length) {
    this.bytes = bytes;
    reset(bytes, offset, length);
  }

  /**
   * Lets {@link #readText} read the strings of an output that {@linkplain
   * ByteOutput#keepUnpairedSurrogates keeps unpaired surrogates}.
   *
   * @return this input
   */
  public ByteInput keepUnpairedSurrogates() {
    keepsUnpairedSurrogates = true;
    return this;
  }

  /**
   * Makes the codecs restore the kinds of collections. The array must hold the bytes at the same
   * positions as the output did.
   *
   * @param kinds the notes of the output
   * @return this input
   */
  public ByteInput keepCollectionKinds(CollectionKinds kinds) {
    collectionKinds = Objects.requireNonNull(kinds, "kinds");
    return this;
  }

  /** {@return the argument of {@link #keepCollectionKinds}, or null} */
  public @Nullable CollectionKinds collectionKinds() {
    return collectionKinds;
  }

  /**
   * Makes the compact codec restore an object that was written more than once as one object. The
   * array must hold the bytes at the same positions as the output did.
   *
   * @param shared the {@linkplain SharedObjects#decode decoded} notes of the output
   * @return this input
   */
  public ByteInput keepSharedObjects(SharedObjects shared) {
    sharedObjects = Objects.requireNonNull(shared, "shared");
    return this;
  }

  /** {@return the argument of {@link #keepSharedObjects}, or null} */
  public @Nullable SharedObjects sharedObjects() {
    return sharedObjects;
  }

  /**
   * Resets this input to read from the given array.
   *
   * @param bytes the array; is not copied
   * @param offset the first byte
   * @param length the number of bytes
   */
  public void reset(byte[] bytes, int offset, int length) {
    if (offset < 0 || length < 0 || offset > bytes.length - length) {
      throw new IllegalArgumentException(
          "offset=" + offset + ", length=" + length + ", of " + bytes.length + " bytes");
    }
    this.bytes = bytes;
    position = offset;
    limit = offset + length;
    depth = 0;
  }

  /**
   * Returns the number of bytes that are left.
   *
   * @return 0 at the end
   */
  public int remaining() {
    return limit - position;
  }

  /**
   * Returns the array that is read.
   *
   * @return the array itself
   */
  public byte[] array() {
    return bytes;
  }

  /**
   * Returns the index of the next byte in the {@link #array}.
   *
   * @return the current position
   */
  public int position() {
    return position;
  }

  /**
   * Skips bytes.
   *
   * @param length the number of bytes
   */
  public void skip(int length) {
    require(length);
    position += length;
  }

  /**
   * Reads one byte.
   *
   * @return from -128 to 127
   */
  public byte readByte() {
    require(1);
    return bytes[position++];
  }

  /**
   * Reads four bytes.
   *
   * @return the number
   */
  public int readInt() {
    require(4);
    int at = position;
    position = at + 4;
    return (int) ByteOutput.INTS.get(bytes, at);
  }

  /**
   * Reads eight bytes.
   *
   * @return the number
   */
  public long readLong() {
    require(Long.BYTES);
    position += Long.BYTES;
    return (long) ByteOutput.LONGS.get(bytes, position - Long.BYTES);
  }

  /**
   * Reads a number that {@link ByteOutput#writeVarint} has written.
   *
   * @return the number
   */
  public long readVarint() {
    if (position < limit && bytes[position] >= 0) {
      return bytes[position++];
    }
    return readLongerVarint();
  }

  /** A method of its own, so that {@link #readVarint} stays small enough to be inlined. */
  private long readLongerVarint() {
    long value = 0;
    int at = position;
    for (int shift = 0; shift < 7 * MAX_VARINT_BYTES; shift += 7) {
      if (at >= limit) {
        throw new CodecException("the value ends before its number is complete");
      }
      byte next = bytes[at++];
      value |= (long) (next & 0x7F) << shift;
      if (next >= 0) {
        position = at;
        return value;
      }
    }
    throw new CodecException("a number has more than " + MAX_VARINT_BYTES + " bytes");
  }

  /**
   * Reads a number that {@link ByteOutput#writeSigned} has written.
   *
   * @return the number
   */
  public long readSigned() {
    long value = readVarint();
    return (value >>> 1) ^ -(value & 1);
  }

  /**
   * Reads the length prefix of a string, array or collection. The prefix is stored as the length
   * plus one, so that zero can mean null. Every element occupies at least one byte.
   *
   * @return the length, at most the number of bytes that are left; -1 for null
   */
  public int readLength() {
    long length = readVarint() - 1;
    if (length < -1 || length > remaining()) {
      throw new CodecException("length=" + length + ", but " + remaining() + " bytes are left");
    }
    return (int) length;
  }

  /**
   * Reads a UTF-8 string.
   *
   * @return the string, or null; malformed bytes become U+FFFD
   */
  public @Nullable String readText() {
    int length = readLength();
    if (length < 0) {
      return null;
    }
    String text = new String(bytes, position, length, StandardCharsets.UTF_8);
    if (keepsUnpairedSurrogates && text.indexOf(REPLACEMENT) >= 0) {
      text = Wtf8.decode(bytes, position, length);
    }
    position += length;
    return text;
  }

  /**
   * Reads an array.
   *
   * @return a copy of the bytes, or null
   */
  public byte @Nullable [] readArray() {
    int length = readLength();
    if (length < 0) {
      return null;
    }
    position += length;
    return Arrays.copyOfRange(bytes, position - length, position);
  }

  /**
   * Enters a length-prefixed block that was written with {@link ByteOutput#beginBlock}. Until the
   * block is ended, reads cannot go past its end.
   *
   * @return the end of the enclosing input, for {@link #endBlock}, or -1 if the value is null, in
   *     which case no block is entered
   */
  public int beginBlock() {
    int length = readLength();
    if (length < 0) {
      return -1;
    }
    if (++depth > ByteOutput.MAX_DEPTH) {
      throw new CodecException("values are nested more than " + ByteOutput.MAX_DEPTH + " times");
    }
    int outer = limit;
    limit = position + length;
    return outer;
  }

  /**
   * Ends a block, skipping what is left of it.
   *
   * @param outer returned by {@link #beginBlock}
   */
  public void endBlock(int outer) {
    depth--;
    position = limit;
    limit = outer;
  }

  private void require(int length) {
    if (length < 0 || limit - position < length) {
      throw new CodecException("the value ends after " + remaining() + " bytes, needed " + length);
    }
  }
}
