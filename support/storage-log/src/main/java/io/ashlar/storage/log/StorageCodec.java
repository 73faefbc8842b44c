package io.ashlar.storage.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.storage.log.codec.RecordKeyCodec;
import io.ashlar.storage.log.codec.RecordValueCodec;
import java.nio.ByteBuffer;
import java.util.function.Function;

/**
 * Converts keys or values of a store to bytes and back. The codecs of this interface are
 * thread-safe. All except {@link #recordValues} preserve the order of their type: a store with the
 * default comparator sorts the bytes as it would sort the objects.
 *
 * <p>With its first entry, a tree or view remembers which of these codecs wrote it, and rejects
 * another one for as long as it has entries. {@link #bytes} and your own codecs are not remembered,
 * and may read any entries. Call {@code clear()} before they refill an LSM view in another
 * encoding. {@link #strings} and {@link #recordValues} count as one.
 *
 * <pre>{@code
 * record MessageKey(String inbox, Instant sentAt, long id) {}
 * record Message(String sender, String text) {}
 *
 * static final StorageCodec<MessageKey> KEYS = StorageCodec.recordKeys(MessageKey.class);
 * static final StorageCodec<Message> VALUES = StorageCodec.recordValues(Message.class);
 * }</pre>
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
   * Returns the bytes with which a key begins if, and only if, it has the given leading components.
   * The stores call this method for their prefix operations.
   *
   * @param leading the values of the first components of a {@linkplain #recordKeys record key}, in
   *     the order of their declaration: at least one, and at most all
   * @return the common prefix of those keys
   * @throws IllegalArgumentException if the number or the types of the values do not match the
   *     record
   * @throws UnsupportedOperationException if the keys of this codec have no components
   */
  default byte[] encodePrefix(Object... leading) {
    throw new UnsupportedOperationException(
        "only keys with components have prefixes; use StorageCodec.recordKeys, or a range");
  }

  /**
   * Creates a codec for composite keys, which sort by the record's first component, then by its
   * second, and so on. Creating it uses reflection, so keep it in a constant.
   *
   * <p>A component can be a {@code boolean}, {@code int}, {@code long} or {@code double}, one of
   * their boxes, a {@code String}, {@code byte[]}, {@code UUID}, {@code Instant} or {@code
   * LocalDate}. It must not be null. Strings sort by code point, and arrays and UUIDs as unsigned
   * bytes, which differs from {@link String#compareTo} and {@link java.util.UUID#compareTo}. The
   * other types sort in their natural order.
   *
   * <p>Once keys are stored, you can give components names that no other component has had, but not
   * reorder them, add or remove one, or change a type. The tree or view then throws an {@link
   * IllegalArgumentException}.
   *
   * @param type the record. A Kotlin data class needs {@code @JvmRecord}. In a named module, its
   *     package must be open
   * @param <R> the type of the keys
   * @return the codec
   * @throws IllegalArgumentException if a component has another type. The message names it
   */
  static <R extends Record> StorageCodec<R> recordKeys(Class<R> type) {
    return new RecordKeyCodec<>(type);
  }

  /**
   * Creates a codec that stores values as JSON. Creating it uses reflection, so keep it in a
   * constant. The stores reject it for keys, because its bytes are not ordered.
   *
   * <p>Fields are matched by name, so stored values remain readable after you reorder or remove
   * fields, or add one that has the annotation {@code io.ashlar.network.codec.Default}. Decoding
   * throws a {@code CodecException} that names the field if a value cannot be converted.
   *
   * <p>A write throws an {@link IllegalStateException} if it would erase data that another release
   * of the application has stored, in a field, constant or variant that this type lacks. List those
   * that you remove on purpose in {@code @Removed}.
   *
   * <p>To rename a field, give it {@code @StoredAs} with its old name. Without that, decoding
   * fails: a stored value must not both have an unknown field and lack one that has no {@code
   * Default}.
   *
   * <p>This method needs a dependency that is not transitive: {@code
   * io.ashlar:ashlar-network-codec}.
   *
   * @param type a record, or any other type that {@code JsonCodec} supports, such as a sealed
   *     interface of records. In a named module, its package must be open
   * @param <T> the type of the values
   * @return the codec
   * @throws IllegalArgumentException if the type of a field is not supported. The message names it
   * @throws IllegalStateException if that dependency is missing
   */
  static <T> StorageCodec<T> recordValues(Class<T> type) {
    try {
      return new RecordValueCodec<>(type);
    } catch (NoClassDefFoundError e) {
      throw new IllegalStateException(
          "recordValues needs the dependency io.ashlar:ashlar-network-codec, and on the module path"
              + " also \"requires io.ashlar.network.codec;\"",
          e);
    }
  }

  /**
   * Creates a codec from two functions.
   *
   * @param encode converts an object to bytes
   * @param decode converts the bytes back
   * @param <T> the type of the objects
   * @return the codec
   */
  static <T> StorageCodec<T> of(Function<T, byte[]> encode, Function<byte[], T> decode) {
    // As records, codecs with the same functions are equal. A store that is passed a new strings()
    // codec each time therefore checks it against the stored keys only once.
    record FunctionCodec<T>(Function<T, byte[]> encoder, Function<byte[], T> decoder)
        implements StorageCodec<T> {
      @Override
      public byte[] encode(T value) {
        return encoder.apply(value);
      }

      @Override
      public T decode(byte[] bytes) {
        return decoder.apply(bytes);
      }
    }
    return new FunctionCodec<>(encode, decode);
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
   * {@return a codec that encodes a {@code double} in eight bytes} The order is the same as in
   * {@link Double#compare}: -0.0 is a different key from 0.0 and comes before it, and NaN comes
   * last. Decoding throws an {@link IllegalArgumentException} if the input has a different length.
   */
  static StorageCodec<Double> doubles() {
    return of(
        number -> longs().encode(reverseIfNegative(Double.doubleToLongBits(number))),
        bytes -> Double.longBitsToDouble(reverseIfNegative(longs().decode(bytes))));
  }

  /**
   * Inverts the magnitude bits of a negative double, so that the bits sort like a signed long. A
   * larger magnitude means a smaller number when the sign is negative.
   */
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
