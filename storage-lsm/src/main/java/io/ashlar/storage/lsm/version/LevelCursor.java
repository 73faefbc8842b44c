package io.ashlar.storage.lsm.version;

import io.ashlar.storage.lsm.entry.Cursor;
import io.ashlar.storage.lsm.spi.KeyComparator;
import java.util.List;
import java.util.function.Function;

/**
 * Iterates over the files of one sorted run as if they were one. A table is opened when the cursor
 * reaches it. A short scan therefore opens one file, however many the level has.
 */
public final class LevelCursor extends Cursor {
  private final KeyComparator order;
  private final List<FileMetadata> files;
  private final Function<FileMetadata, Cursor> opener;

  /**
   * The index of the file over which {@link #current} iterates. Out of range before the first and
   * after the last file.
   */
  private int index = -1;

  private Cursor current = EmptyCursor.INSTANCE;

  /**
   * Creates a cursor without a position.
   *
   * @param order the store's comparator
   * @param files disjoint and sorted; not copied
   * @param opener returns a new cursor over a file's table
   */
  public LevelCursor(
      KeyComparator order, List<FileMetadata> files, Function<FileMetadata, Cursor> opener) {
    this.order = order;
    this.files = files;
    this.opener = opener;
  }

  @Override
  public void seekToFirst() {
    if (tryOpen(0)) {
      current.seekToFirst();
    }
    skipForward();
  }

  @Override
  public void seekToLast() {
    if (tryOpen(files.size() - 1)) {
      current.seekToLast();
    }
    skipBackward();
  }

  @Override
  public void seek(byte[] key, int offset, int length, long trailer) {
    if (tryOpen(SortedRun.firstNotBefore(files, 0, key, offset, length, order))) {
      current.seek(key, offset, length, trailer);
    }
    skipForward();
  }

  @Override
  public void next() {
    current.next();
    skipForward();
  }

  @Override
  public void previous() {
    current.previous();
    skipBackward();
  }

  /**
   * Continues with the following files while the current one has no more entries. Some files have
   * none at all.
   */
  private void skipForward() {
    while (!current.isValid() && tryOpen(index + 1)) {
      current.seekToFirst();
    }
    show(current);
  }

  private void skipBackward() {
    while (!current.isValid() && tryOpen(index - 1)) {
      current.seekToLast();
    }
    show(current);
  }

  /**
   * Opens a file unless it is already open. Returns false, and leaves the cursor without a
   * position, if there is no such file.
   */
  private boolean tryOpen(int target) {
    if (target < 0 || target >= files.size()) {
      index = target;
      current = EmptyCursor.INSTANCE;
      return false;
    }
    if (target != index) {
      current = opener.apply(files.get(target));
      index = target;
    }
    return true;
  }
}
