package io.ashlar.storage.btree.page;

import static java.util.Objects.requireNonNull;

import org.jspecify.annotations.Nullable;

/**
 * A decoded entry of a page: a key with a value, or a separator with a child. The value stays in
 * the array from which it came.
 *
 * @param overflow whether the value is a pointer to overflow pages
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
public record Cell(
    byte[] key, byte[] source, int offset, int length, boolean overflow, @Nullable Page child) {
  private static final int DELETION_LENGTH = -1;
  private static final byte[] BLANK_REFERENCE = new byte[PageLayout.REFERENCE_BYTES];

  /** Returns an entry of a leaf, or the deletion of a key if the value is null. */
  public static Cell of(byte[] key, byte @Nullable [] value) {
    return value == null
        ? new Cell(key, key, 0, DELETION_LENGTH, /* overflow= */ false, null)
        : new Cell(key, value, 0, value.length, /* overflow= */ false, null);
  }

  /** Returns an entry of an inner page. */
  public static Cell ofChild(byte[] lowerBound, Page child) {
    return new Cell(
        lowerBound, BLANK_REFERENCE, 0, BLANK_REFERENCE.length, /* overflow= */ false, child);
  }

  /** Returns whether this cell stands for a deletion. */
  public boolean isDeletion() {
    return length < 0;
  }

  /** Returns the child of a cell of an inner page. */
  public Page page() {
    return requireNonNull(child);
  }

  /** Returns the size of this cell in a page without a common prefix. */
  public int bytes() {
    return PageLayout.CELL_OVERHEAD + key.length + length;
  }
}
