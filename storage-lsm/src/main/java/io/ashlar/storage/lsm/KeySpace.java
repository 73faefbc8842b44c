package io.ashlar.storage.lsm;

import static java.util.Objects.requireNonNull;

import io.ashlar.storage.log.StorageCodec;
import io.ashlar.storage.log.codec.CodecUse;
import io.ashlar.storage.lsm.entry.PrefixRule;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Maps the keys and values of a typed view to those of its store. A raw key is the byte 0xFF, the
 * length of the view's name, the name, and the encoded key. UTF-8 does not use 0xFF, so raw keys
 * that are strings never fall into a view.
 */
final class KeySpace<K, V> {
  /**
   * The raw keys from {@code from} up to, but not including, {@code to}.
   *
   * @param exactPrefix the prefix that the store's extractor finds in all of them, or null
   */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  record Range(byte[] from, byte[] to, byte @Nullable [] exactPrefix) {
    ReadOptions readOptions() {
      ReadOptions bounds = ReadOptions.ofDefaults().from(from).to(to);
      return exactPrefix == null ? bounds : bounds.exactPrefix(exactPrefix);
    }
  }

  private static final byte MARKER = (byte) 0xFF;
  private static final int MAX_NAME_BYTES = 254;

  /** The marker and the length of the name. */
  private static final int HEADER_BYTES = 2;

  final String name;
  final CodecUse codecs;
  private final byte[] prefix;
  private final StorageCodec<K> keys;
  private final StorageCodec<V> values;
  private final PrefixRule prefixRule;

  KeySpace(
      String name,
      StorageCodec<K> keys,
      StorageCodec<V> values,
      PrefixRule prefixRule,
      ViewNotes notes) {
    this.name = name;
    this.prefixRule = prefixRule;
    this.prefix = prefixOf(name);
    this.keys = requireNonNull(keys, "keys");
    this.values = requireNonNull(values, "values");
    this.codecs = notes.use(name, keys, values);
  }

  /** Returns the bytes that precede the encoded key in each raw key of a view. */
  static byte[] prefixOf(String name) {
    byte[] bytes = StorageCodec.strings().encode(name);
    if (bytes.length == 0 || bytes.length > MAX_NAME_BYTES) {
      throw new IllegalArgumentException(
          "view name '" + name + "' must have 1 to " + MAX_NAME_BYTES + " bytes");
    }
    return concat(new byte[] {MARKER, (byte) bytes.length}, bytes);
  }

  /** Returns whether a range of raw keys may contain a whole view, or a note on its codecs. */
  static boolean mayCoverAView(byte[] from, byte[] to) {
    if (to.length == 0 || to[0] != MARKER) {
      return false;
    }
    int length = viewPrefixLength(to, 0, to.length);
    boolean isWithinOneView =
        length > HEADER_BYTES
            && from.length >= length
            && Arrays.equals(from, 0, length, to, 0, length);
    return !isWithinOneView;
  }

  /** Returns how many bytes precede the encoded key in a raw key, or -1 if it is not in a view. */
  static int viewPrefixLength(byte[] rawKey, int offset, int length) {
    if (length < HEADER_BYTES || rawKey[offset] != MARKER) {
      return -1;
    }
    int prefixLength = HEADER_BYTES + Byte.toUnsignedInt(rawKey[offset + 1]);
    return prefixLength <= length ? prefixLength : -1;
  }

  byte[] rawKey(K key) {
    return concat(prefix, fromCodec(keys.encode(requireNonNull(key, "key"))));
  }

  byte[] rawValue(V value) {
    return fromCodec(values.encode(requireNonNull(value, "value")));
  }

  K key(byte[] rawKey) {
    return fromCodec(keys.decode(withoutPrefix(rawKey)));
  }

  /** Returns the view's first key as its codec has encoded it, or null. */
  byte @Nullable [] firstKey(LsmView store) {
    try (LsmIterator iterator =
        store.iterator(ReadOptions.ofDefaults().from(prefix).to(end(prefix)))) {
      iterator.seekToFirst();
      return iterator.isValid() ? withoutPrefix(iterator.key()) : null;
    }
  }

  private byte[] withoutPrefix(byte[] rawKey) {
    return Arrays.copyOfRange(rawKey, prefix.length, rawKey.length);
  }

  V value(byte[] rawValue) {
    return fromCodec(values.decode(rawValue));
  }

  @Nullable V valueOrNull(byte @Nullable [] rawValue) {
    return rawValue == null ? null : value(rawValue);
  }

  Range range(@Nullable K from, @Nullable K to) {
    return new Range(
        from == null ? prefix : rawKey(from), to == null ? end(prefix) : rawKey(to), null);
  }

  Range prefixRange(Object[] leading) {
    byte[] first = concat(prefix, keys.encodePrefix(leading));
    return new Range(first, end(first), commonExactPrefix(first));
  }

  /**
   * Returns the prefix that the extractor finds in every key that begins with the given bytes, or
   * null if that is unknown. Only {@link FirstKeyComponent} guarantees that all such keys have the
   * same prefix.
   */
  private byte @Nullable [] commonExactPrefix(byte[] first) {
    if (!(prefixRule.extractor() instanceof FirstKeyComponent)) {
      return null;
    }
    int length = prefixRule.prefixLength(first, 0, first.length);
    return length < 0 ? null : Arrays.copyOf(first, length);
  }

  /**
   * Returns the first key after all keys with a prefix. There always is one, because the prefix
   * includes the view's name, which has no 0xFF byte.
   */
  private static byte[] end(byte[] prefix) {
    return requireNonNull(ReadOptions.endOf(prefix));
  }

  private static byte[] concat(byte[] left, byte[] right) {
    byte[] both = Arrays.copyOf(left, left.length + right.length);
    System.arraycopy(right, 0, both, left.length, right.length);
    return both;
  }

  private <T> T fromCodec(@Nullable T result) {
    if (result == null) {
      throw new NullPointerException("a codec of view " + name + " has returned null");
    }
    return result;
  }
}
