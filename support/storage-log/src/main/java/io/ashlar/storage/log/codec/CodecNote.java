package io.ashlar.storage.log.codec;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.storage.log.StorageCodec;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** The stored description of the codecs of a tree or view: see {@code docs/formats/keys.md}. */
public record CodecNote(Meaning keys, Meaning values) {
  /** Stands for a missing note, and is never stored. */
  public static final CodecNote NONE = new CodecNote(Meaning.UNKNOWN, Meaning.UNKNOWN);

  static CodecNote of(StorageCodec<?> keys, StorageCodec<?> values) {
    return new CodecNote(Meaning.of(keys), Meaning.of(values));
  }

  /**
   * Returns the key of a name's note. It begins with a hash, so its neighbors are a random sample.
   */
  public static byte[] idOf(String name) {
    byte[] bytes = name.getBytes(UTF_8);
    CRC32C hash = new CRC32C();
    hash.update(bytes);
    return ByteBuffer.allocate(Integer.BYTES + bytes.length)
        .putInt((int) hash.getValue())
        .put(bytes)
        .array();
  }

  public static String nameOf(byte[] id) {
    return new String(id, Integer.BYTES, id.length - Integer.BYTES, UTF_8);
  }

  public static CodecNote decode(byte @Nullable [] bytes) {
    if (bytes == null) {
      return NONE;
    }
    String[] lines = new String(bytes, UTF_8).split("\n", -1);
    return new CodecNote(Meaning.parse(lines[0]), Meaning.parse(lines[1]));
  }

  byte @Nullable [] encode() {
    return equals(NONE) ? null : (keys.format() + "\n" + values.format()).getBytes(UTF_8);
  }

  boolean contradicts(CodecNote stored) {
    return keys.contradiction(stored.keys) != null || values.contradiction(stored.values) != null;
  }

  /** Throws an {@link IllegalArgumentException} if this note contradicts the stored one. */
  void requireCompatible(String name, CodecNote stored) {
    requireNone(name, "keys", keys.contradiction(stored.keys));
    requireNone(name, "values", values.contradiction(stored.values));
  }

  private static void requireNone(String name, String part, @Nullable String contradiction) {
    if (contradiction != null) {
      throw new IllegalArgumentException(
          "the %s of '%s' were written %s. To change a codec, read the entries with the old one, and copy them under a new name. To discard them, call clear() with the old codecs or bytes()"
              .formatted(part, name, contradiction));
    }
  }

  CodecNote withNamesOf(CodecNote renamed) {
    return new CodecNote(keys.withNamesOf(renamed.keys), values.withNamesOf(renamed.values));
  }
}
