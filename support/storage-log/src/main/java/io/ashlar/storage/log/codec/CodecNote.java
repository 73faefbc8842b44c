package io.ashlar.storage.log.codec;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.storage.log.StorageCodec;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The stored description of the codecs of a tree or view: see {@code docs/formats/keys.md}.
 *
 * @param versions each {@linkplain RecordValueCodec#version version} of a record value's type that
 *     has written entries
 */
public record CodecNote(Meaning keys, Meaning values, Set<String> versions) {
  /** Stands for a missing note, and is never stored. */
  public static final CodecNote NONE = new CodecNote(Meaning.UNKNOWN, Meaning.UNKNOWN, Set.of());

  private static final int FIRST_VERSION_LINE = 2;

  static CodecNote of(StorageCodec<?> keys, StorageCodec<?> values) {
    return new CodecNote(
        Meaning.of(keys),
        Meaning.of(values),
        values instanceof RecordValueCodec<?> record && !record.version.isEmpty()
            ? Set.of(record.version)
            : Set.of());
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
    List<String> lines = List.of(new String(bytes, UTF_8).split("\n", -1));
    return new CodecNote(
        Meaning.parse(lines.get(0)),
        Meaning.parse(lines.get(1)),
        Set.copyOf(lines.subList(FIRST_VERSION_LINE, lines.size())));
  }

  byte @Nullable [] encode() {
    StringBuilder text = new StringBuilder(keys.format() + "\n" + values.format());
    versions.stream().sorted().forEach(version -> text.append('\n').append(version));
    return equals(NONE) ? null : text.toString().getBytes(UTF_8);
  }

  /** Returns whether this note contradicts no codecs, like a missing one. */
  boolean acceptsAnyCodecs() {
    return keys.equals(Meaning.UNKNOWN) && values.equals(Meaning.UNKNOWN);
  }

  /** Returns whether this note has the same codecs as a writer's, and knows its version. */
  boolean includes(CodecNote writer) {
    return keys.equals(writer.keys)
        && values.equals(writer.values)
        && versions.containsAll(writer.versions);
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

  /** Adds the renamed key components and the version of a compatible writer. */
  CodecNote extendedBy(CodecNote writer) {
    Set<String> all = new HashSet<>(versions);
    all.addAll(writer.versions);
    return new CodecNote(keys.withNamesOf(writer.keys), values.withNamesOf(writer.values), all);
  }
}
