package io.ashlar.storage.lsm.entry;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.ashlar.storage.lsm.spi.KeyComparator;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The keys of the notes on the codecs of typed views, in a store with the default comparator. They
 * lie in the view with the empty name, which no application can open. A store without views may
 * have any raw keys, so their prefix is long enough not to occur by chance.
 */
@SuppressWarnings("MutablePublicArray") // The package is not exported.
public final class NoteKeys {
  /** The first bytes of each key. */
  public static final byte[] PREFIX = "\377\0ashlar.codecs/".getBytes(ISO_8859_1);

  /** The first key after all notes. */
  public static final byte[] END = "\377\0ashlar.codecs0".getBytes(ISO_8859_1);

  private static final long HEAD = KeyComparator.bytewise().head(PREFIX, 0, PREFIX.length);

  private NoteKeys() {}

  /** Returns the key of a note. */
  public static byte[] of(byte[] id) {
    return ByteBuffer.allocate(PREFIX.length + id.length).put(PREFIX).put(id).array();
  }

  /** Returns the id in the key of a note. */
  public static byte[] idOf(byte[] key) {
    return Arrays.copyOfRange(key, PREFIX.length, key.length);
  }

  /** Returns whether a key belongs to a note. */
  public static boolean contains(byte[] key) {
    return contains(key, 0, key.length);
  }

  /** Returns whether a cursor is at a note. */
  public static boolean contains(Cursor entry) {
    return entry.head() == HEAD && contains(entry.key(), entry.keyOffset(), entry.keyLength());
  }

  private static boolean contains(byte[] key, int offset, int length) {
    return length >= PREFIX.length
        && Arrays.equals(key, offset, offset + PREFIX.length, PREFIX, 0, PREFIX.length);
  }

  /** Returns whether the notes lie between two keys. */
  public static boolean areBetween(KeyComparator order, byte[] first, byte[] last) {
    return order.equals(KeyComparator.bytewise())
        && Arrays.compareUnsigned(first, END) < 0
        && Arrays.compareUnsigned(last, PREFIX) > 0;
  }
}
