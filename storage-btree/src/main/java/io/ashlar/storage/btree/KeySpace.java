package io.ashlar.storage.btree;

import static java.util.Objects.requireNonNull;

import io.ashlar.storage.btree.cow.KeyRange;
import io.ashlar.storage.btree.cow.Keys;
import io.ashlar.storage.btree.cow.LeafCursor;
import io.ashlar.storage.btree.cow.PageTree;
import io.ashlar.storage.log.StorageCodec;
import io.ashlar.storage.log.codec.CodecNotes;
import io.ashlar.storage.log.codec.CodecUse;
import io.ashlar.storage.log.codec.KeyCodecCheck;
import org.jspecify.annotations.Nullable;

/** Maps the keys and values of a named tree to the bytes that the store keeps. Immutable. */
final class KeySpace<K, V> {
  final String name;

  /** The bytes that precede the encoded key in each {@linkplain Keys stored key}. */
  final byte[] prefix;

  final StorageCodec<K> keys;
  private final StorageCodec<V> values;
  final CodecUse codecs;

  KeySpace(String name, StorageCodec<K> keys, StorageCodec<V> values, CodecNotes notes) {
    byte[] bytes = StorageCodec.strings().encode(name);
    if (bytes.length == 0 || bytes.length > Keys.MAX_NAME_BYTES) {
      throw new IllegalArgumentException(
          "tree name '" + name + "' must have 1 to " + Keys.MAX_NAME_BYTES + " bytes");
    }
    KeyCodecCheck.requireOrdered(name, keys);
    this.name = name;
    this.prefix = Keys.prefix(bytes);
    this.keys = requireNonNull(keys, "keys");
    this.values = requireNonNull(values, "values");
    this.codecs = notes.use(name, keys, values);
  }

  byte[] storedKey(K key) {
    return Keys.concat(prefix, fromCodec(keys.encode(requireNonNull(key, "key"))));
  }

  KeyRange range(@Nullable K from, @Nullable K to) {
    return new KeyRange(
        from == null ? prefix : storedKey(from), to == null ? Keys.end(prefix) : storedKey(to));
  }

  KeyRange prefixRange(Object[] leading) {
    byte[] first = Keys.concat(prefix, keys.encodePrefix(leading));
    return new KeyRange(first, Keys.end(first));
  }

  /** Returns the first key as its codec has encoded it, or null. This read causes no conflict. */
  byte @Nullable [] firstKey(PageTree committed) {
    LeafCursor cursor = new LeafCursor(committed, range(null, null));
    cursor.seekToFirst();
    return cursor.isValid() ? cursor.key(prefix.length) : null;
  }

  /** Decodes a key from which the prefix has been removed. */
  K decodeKey(byte[] bytes) {
    return fromCodec(keys.decode(bytes));
  }

  byte[] encodeValue(V value) {
    return fromCodec(values.encode(requireNonNull(value, "value")));
  }

  V decodeValue(byte[] bytes) {
    return fromCodec(values.decode(bytes));
  }

  @Nullable V decodeValueOrNull(byte @Nullable [] bytes) {
    return bytes == null ? null : decodeValue(bytes);
  }

  private <T> T fromCodec(@Nullable T result) {
    if (result == null) {
      throw new NullPointerException("a codec of tree " + name + " has returned null");
    }
    return result;
  }
}
