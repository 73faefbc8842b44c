package io.ashlar.storage.lsm.table;

import io.ashlar.storage.lsm.entry.Cursor;
import io.ashlar.storage.lsm.spi.KeyComparator;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the entries of a table. Values are never copied, but read in their block. Keys are
 * not copied either if the block stores them whole. Otherwise they are reconstructed in the
 * cursor's own buffer, where each step replaces only the suffix that differs from the previous key.
 */
final class TableCursor extends Cursor {
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  private final BlockReader reader;
  private final KeyComparator order;

  /** The current block. Kept for the next seek when the cursor leaves the table. */
  private @Nullable Block block;

  private int blockIndex;
  private int entry;

  /** The position of the stored part of the key within the block. */
  private int suffixAt;

  private int suffixLength;

  /**
   * The key, if the block does not store it whole. Has extra space for the end of a copied word.
   */
  private byte[] buffer = new byte[64];

  TableCursor(BlockReader reader, KeyComparator order) {
    this.reader = reader;
    this.order = order;
  }

  @Override
  public void seekToFirst() {
    if (reader.blocks() == 0) {
      end();
    } else {
      enter(0);
      moveTo(0);
    }
  }

  @Override
  public void seekToLast() {
    if (reader.blocks() == 0) {
      end();
    } else {
      moveTo(enter(reader.blocks() - 1).count() - 1);
    }
  }

  @Override
  public void seek(byte[] wanted, int offset, int length, long seekTrailer) {
    // The target may be in this cursor's own buffer, which is therefore not modified before the
    // search is over.
    long wantedHead = order.head(wanted, offset, length);
    int index = reader.blocks() == 0 ? 0 : reader.find(wanted, offset, length, wantedHead);
    for (; index < reader.blocks(); index++) {
      Block entered = enter(index);
      int found = entered.find(wanted, offset, length, wantedHead, seekTrailer);
      int first = found < 0 ? ~found : found;
      if (first < entered.count()) {
        moveTo(first);
        return;
      }
    }
    end();
  }

  @Override
  public void next() {
    Block current = current();
    int following = entry + 1;
    if (following == current.count()) {
      enterNext();
      return;
    }
    entry = following;
    suffixAt += suffixLength;
    suffixLength = current.suffixLength(following);
    valueOffset += valueLength;
    valueLength = current.valueLength(following);
    trailer = current.trailer(following);
    if (current.hasWholeKeys()) {
      pointToKey(current);
    } else {
      replaceSuffix(current.data(), current.sharedLength(following));
    }
  }

  @Override
  public void previous() {
    Block current = current();
    if (entry > 0) {
      int shared = current.sharedLength(entry);
      entry--;
      suffixLength = current.suffixLength(entry);
      suffixAt -= suffixLength;
      valueLength = current.valueLength(entry);
      valueOffset -= valueLength;
      trailer = current.trailer(entry);
      loadKey(current, shared);
    } else if (blockIndex > 0) {
      moveTo(enter(blockIndex - 1).count() - 1);
    } else {
      end();
    }
  }

  private Block current() {
    return Objects.requireNonNull(block);
  }

  private void enterNext() {
    if (blockIndex + 1 < reader.blocks()) {
      enter(blockIndex + 1);
      moveTo(0);
    } else {
      end();
    }
  }

  /**
   * Enters a block without moving to an entry. If reading the block fails, the cursor has no
   * position.
   */
  private Block enter(int index) {
    valid = false;
    Block entered = block;
    if (entered == null || index != blockIndex) {
      block = null; // The next block may overwrite it, even if reading fails.
      entered = reader.read(index);
      block = entered;
      blockIndex = index;
    }
    value = entered.data();
    return entered;
  }

  private void moveTo(int target) {
    Block current = current();
    long positions = current.positions(target);
    entry = target;
    suffixAt = (int) (positions >>> 32);
    suffixLength = current.suffixLength(target);
    valueOffset = (int) positions;
    valueLength = current.valueLength(target);
    trailer = current.trailer(target);
    loadKey(current, /* known= */ 0);
    valid = true;
  }

  /**
   * Sets the key of the current entry.
   *
   * @param known how many of its first bytes are already in the buffer
   */
  private void loadKey(Block current, int known) {
    if (current.hasWholeKeys()) {
      pointToKey(current);
      return;
    }
    int end = current.sharedLength(entry) + suffixLength;
    ensureCapacity(end);
    key = buffer;
    keyOffset = 0;
    keyLength = end;
    // The shared prefix of an entry is stored in the previous entry or in earlier ones.
    int piece = entry;
    int at = suffixAt;
    while (true) {
      int shared = current.sharedLength(piece);
      if (shared < end) {
        System.arraycopy(current.data(), at, buffer, shared, end - shared);
        end = shared;
      }
      if (end <= known) {
        break;
      }
      piece--;
      at -= current.suffixLength(piece);
    }
    head = order.head(buffer, 0, keyLength);
  }

  private void pointToKey(Block current) {
    key = current.data();
    keyOffset = suffixAt;
    keyLength = suffixLength;
    head = current.head(entry);
  }

  /**
   * Builds the key from the previous one, copying whole words. Both arrays have extra space at
   * their end.
   */
  private void replaceSuffix(byte[] data, int shared) {
    int length = shared + suffixLength;
    if (buffer.length < length + Long.BYTES) {
      ensureCapacity(length);
      key = buffer;
    }
    byte[] target = buffer;
    for (int from = suffixAt, to = shared; to < length; from += Long.BYTES, to += Long.BYTES) {
      LONG.set(target, to, (long) LONG.get(data, from));
    }
    keyLength = length;
    if (shared < Long.BYTES) {
      // Keys share prefixes only in bytewise order, where the head consists of the first eight
      // bytes.
      head = KeyComparator.bytewise().head(target, 0, length);
    }
  }

  private void ensureCapacity(int length) {
    if (buffer.length < length + Long.BYTES) {
      buffer = Arrays.copyOf(buffer, Math.max(length + Long.BYTES, 2 * buffer.length));
    }
  }
}
