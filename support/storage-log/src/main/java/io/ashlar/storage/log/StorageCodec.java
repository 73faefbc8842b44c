package io.ashlar.storage.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.function.Function;

/**
 * Converts keys or values of a store to bytes and back. The codecs of this interface preserve the
 * order of their type: a store with the default comparator sorts the bytes as it would sort the
 * objects.
 *
 * @param <T> the type of the keys or values
 */
public interface StorageCodec<T> {
  /**
   * Converts an object to bytes.
   *
   * @param value the object
   * @return its bytes
   */
  byte[] encode(T value);

  /**
   * Converts bytes back to an object.
   *
   * @param bytes a result of {@link #encode}
   * @return an equal object
   */
  T decode(byte[] bytes);

  /**
   * Creates a codec from two functions.
   *
   * @param encode converts an object to bytes
   * @param decode converts the bytes back
   * @param <T> the type of the objects
   * @return the codec
   */
  static <T> StorageCodec<T> of(Function<T, byte[]> encode, Function<byte[], T> decode) {
    return new StorageCodec<>() {
      @Override
      public byte[] encode(T value) {
        return encode.apply(value);
      }

      @Override
      public T decode(byte[] bytes) {
        return decode.apply(bytes);
      }
    };
  }

  /** {@return a codec that leaves bytes as they are} */
  static StorageCodec<byte[]> bytes() {
    return of(Function.identity(), Function.identity());
  }

  /**
   * {@return a codec for strings in UTF-8, which are sorted by code points} It rejects a string
   * with an unpaired surrogate, which UTF-8 cannot represent, with an {@link
   * IllegalArgumentException}.
   */
  static StorageCodec<String> strings() {
    return of(StorageCodec::utf8, bytes -> new String(bytes, UTF_8));
  }

  private static byte[] utf8(String text) {
    int index = 0;
    while (index < text.length()) {
      int point = text.codePointAt(index);
      if (point >= Character.MIN_SURROGATE && point <= Character.MAX_SURROGATE) {
        throw new IllegalArgumentException("the text has an unpaired surrogate at index " + index);
      }
      index += Character.charCount(point);
    }
    return text.getBytes(UTF_8);
  }

  /**
   * {@return a codec that encodes a {@code long} in eight bytes} Decoding throws an {@link
   * IllegalArgumentException} if the input has a different length, which usually means that another
   * codec wrote it.
   */
  static StorageCodec<Long> longs() {
    return of(
        // The sign bit is inverted, so that negative numbers come first.
        number -> ByteBuffer.allocate(Long.BYTES).putLong(number ^ Long.MIN_VALUE).array(),
        bytes -> wrap(bytes, Long.BYTES).getLong() ^ Long.MIN_VALUE);
  }

  /**
   * {@return a codec that encodes an {@code int} in four bytes} Decoding throws an {@link
   * IllegalArgumentException} if the input has a different length.
   */
  static StorageCodec<Integer> ints() {
    return of(
        number -> ByteBuffer.allocate(Integer.BYTES).putInt(number ^ Integer.MIN_VALUE).array(),
        bytes -> wrap(bytes, Integer.BYTES).getInt() ^ Integer.MIN_VALUE);
  }

  /**
   * {@return a codec that encodes a {@code double} in eight bytes} The order is that of {@link
   * Double#compare}: -0.0 is a different key from 0.0 and comes before it, and NaN comes last.
   * Decoding throws an {@link IllegalArgumentException} if the input has a different length.
   */
  static StorageCodec<Double> doubles() {
    StorageCodec<Long> longs = longs();
    return of(
        number -> longs.encode(reverseIfNegative(Double.doubleToLongBits(number))),
        bytes -> Double.longBitsToDouble(reverseIfNegative(longs.decode(bytes))));
  }

  /** The bits of a double hold its magnitude, which grows as a negative number gets smaller. */
  private static long reverseIfNegative(long bits) {
    return bits < 0 ? bits ^ Long.MAX_VALUE : bits;
  }

  private static ByteBuffer wrap(byte[] bytes, int length) {
    if (bytes.length != length) {
      throw new IllegalArgumentException(
          "length=" + bytes.length + ", must be " + length + ": not written by this codec");
    }
    return ByteBuffer.wrap(bytes);
  }
}
