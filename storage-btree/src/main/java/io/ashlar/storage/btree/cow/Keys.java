package io.ashlar.storage.btree.cow;

import io.ashlar.storage.btree.page.PageLayout;
import java.util.Arrays;
import java.util.Comparator;

/**
 * Maps user keys to stored keys. All named trees share one B+tree: a stored key is the length of a
 * tree's name, the name, and the user's key. Pages store common prefixes once, so the name costs
 * almost nothing, and one root is a snapshot of all trees. The empty name belongs to the {@link
 * Overflow} chunks, and a name that is not UTF-8 to the {@linkplain #NOTES notes on codecs}.
 */
public final class Keys {
  /** A bound below all keys. */
  public static final byte[] MIN = {};

  /** A bound above all keys. */
  @SuppressWarnings("MutablePublicArray") // The package is not exported.
  public static final byte[] MAX = {(byte) 0xFF};

  /** A lower bound for the keys of all named trees, which excludes the overflow chunks. */
  @SuppressWarnings("MutablePublicArray") // The package is not exported.
  public static final byte[] FIRST_NAMED_TREE = {1};

  /** The maximum length of a tree's name in UTF-8. */
  public static final int MAX_NAME_BYTES = 254;

  /** The unsigned order of bytes. */
  public static final Comparator<byte[]> ORDER = Arrays::compareUnsigned;

  /** The keys of the notes on the codecs of trees. The lower bound is their prefix. */
  public static final KeyRange NOTES =
      new KeyRange(new byte[] {1, (byte) 0xFE}, new byte[] {1, (byte) 0xFF});

  private Keys() {}

  /** Returns the prefix of a tree's keys. */
  public static byte[] prefix(byte[] name) {
    return concat(new byte[] {(byte) name.length}, name);
  }

  /** Returns the name of the tree to which a stored key belongs. */
  public static byte[] name(byte[] key) {
    return Arrays.copyOfRange(key, 1, 1 + (key[0] & 0xFF));
  }

  /**
   * Returns the bound above all keys with a prefix, which must include a tree's name. The bound
   * always exists, because UTF-8 does not use the byte 0xFF.
   */
  public static byte[] end(byte[] prefix) {
    int length = prefix.length;
    while (prefix[length - 1] == (byte) 0xFF) {
      length--;
    }
    byte[] end = Arrays.copyOf(prefix, length);
    end[length - 1]++;
    return end;
  }

  /** Returns the smallest key above a key. */
  public static byte[] successor(byte[] key) {
    return Arrays.copyOf(key, key.length + 1);
  }

  /** Returns a new array with both parts. */
  public static byte[] concat(byte[] left, byte[] right) {
    byte[] both = Arrays.copyOf(left, left.length + right.length);
    System.arraycopy(right, 0, both, left.length, right.length);
    return both;
  }

  /** Returns whether one key is less than another. */
  public static boolean isBelow(byte[] left, byte[] right) {
    return Arrays.compareUnsigned(left, right) < 0;
  }

  static boolean isInSameTree(byte[] key, byte[] bound) {
    return PageLayout.commonPrefix(key, bound) > (key[0] & 0xFF);
  }
}
