package io.ashlar.testkit.files;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** One modification that no successful {@code force} has covered yet; immutable. */
sealed interface Change {
  /** Returns the position of this change in the order in which the workload made its changes. */
  long sequence();

  /** A modification of one file's bytes or size. */
  sealed interface OfFile extends Change {
    /** Returns the size of a file of {@code size} bytes after this change. */
    long sizeAfter(long size);

    /** Makes this change. */
    void applyTo(Content content);

    /** Returns whether this change decides the byte at a position within the file. */
    boolean covers(long position);
  }

  /** Bytes written in one call. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Write(long sequence, long position, byte[] bytes) implements OfFile {
    static final int SECTOR_BYTES = 512;

    @Override
    public long sizeAfter(long size) {
      return Math.max(size, position + bytes.length);
    }

    @Override
    public void applyTo(Content content) {
      content.write(position, bytes, 0, bytes.length);
    }

    @Override
    public boolean covers(long at) {
      return position <= at && at < position + bytes.length;
    }

    /** Returns the part of this write within a range of file positions, if there is one. */
    List<Write> within(long from, long to) {
      long start = Math.max(position, from);
      long end = Math.min(position + bytes.length, to);
      if (start >= end) {
        return List.of();
      }
      byte[] part = Arrays.copyOfRange(bytes, (int) (start - position), (int) (end - position));
      return List.of(new Write(sequence, start, part));
    }

    long firstSector() {
      return position / SECTOR_BYTES;
    }

    long lastSector() {
      return (position + bytes.length - 1) / SECTOR_BYTES;
    }

    /** Returns where this write begins within {@code sector}, as a file position. */
    long startIn(long sector) {
      return Math.max(position, sector * SECTOR_BYTES);
    }

    /** Returns where this write ends within {@code sector}, as a file position. */
    long endIn(long sector) {
      return Math.min(position + bytes.length, (sector + 1) * SECTOR_BYTES);
    }
  }

  /** A file truncated to {@code size} bytes. */
  record Truncate(long sequence, long size) implements OfFile {
    @Override
    public long sizeAfter(long before) {
      return Math.min(before, size);
    }

    @Override
    public void applyTo(Content content) {
      content.resize(sizeAfter(content.size()));
    }

    @Override
    public boolean covers(long at) {
      return size <= at;
    }
  }

  /** The location of a directory entry: a name in a directory. */
  record Slot(long directory, String name) {}

  /**
   * A directory entry that was added, removed or renamed. A creation or link has only {@code
   * added}, a deletion only {@code removed}, a rename both: it is one change, so no crash leaves
   * half of it.
   *
   * @param inode the inode the name stands for
   * @param ofDirectory whether that inode is a directory
   * @param replaced the inode that {@code added} stood for before, or 0
   */
  record Entry(
      long sequence,
      long inode,
      boolean ofDirectory,
      @Nullable Slot removed,
      @Nullable Slot added,
      long replaced)
      implements Change {

    /** Returns whether a name moved from one directory to another. */
    boolean crossesDirectories() {
      return removed != null && added != null && removed.directory() != added.directory();
    }

    /** Returns the directory that this removes or replaces, or 0. */
    long directoryRemoved() {
      return !ofDirectory ? 0 : added == null ? inode : replaced;
    }

    /** Returns whether a directory moved from one directory to another. */
    boolean movesDirectory() {
      return ofDirectory && crossesDirectories();
    }

    /** Returns the other directory of a rename that crosses directories. */
    long otherThan(long directory) {
      Slot from = Objects.requireNonNull(removed);
      Slot to = Objects.requireNonNull(added);
      return from.directory() == directory ? to.directory() : from.directory();
    }
  }
}
