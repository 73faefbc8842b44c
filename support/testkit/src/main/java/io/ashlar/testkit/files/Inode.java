package io.ashlar.testkit.files;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** A file or directory as the running system sees it, and the changes that are not durable yet. */
abstract sealed class Inode {
  final long number;
  Instant modified;

  /** The number of directory entries for this inode that the running system sees. */
  int links;

  /** Whether the modification time was set explicitly and is not durable yet. */
  boolean touched;

  /** The number of open channels. */
  int handles;

  /** The number of unsynced directory changes that refer to this inode. */
  int pins;

  /**
   * Whether a failed {@code force} has dropped changes. The visible state can then no longer be
   * derived from the durable state and the unsynced changes.
   */
  boolean diverged;

  private Inode(long number, int links, Instant modified) {
    this.number = number;
    this.links = links;
    this.modified = modified;
  }

  /** The same state for another disk, without the handles of this one. */
  abstract Inode copy();

  <T extends Inode> T copyStateTo(T copy) {
    copy.pins = pins;
    copy.diverged = diverged;
    copy.touched = touched;
    return copy;
  }

  /** A regular file. */
  static final class OfFile extends Inode {
    final Content content;
    List<Change.OfFile> unsynced = new ArrayList<>();
    final List<CrashFileLock> locks = new ArrayList<>();

    OfFile(long number, Content.Image image, int links, Instant modified) {
      super(number, links, modified);
      this.content = new Content(image);
    }

    @Override
    Inode copy() {
      OfFile copy = copyStateTo(new OfFile(number, content.image(), links, modified));
      copy.unsynced.addAll(unsynced);
      return copy;
    }
  }

  /** A directory. */
  static final class OfDirectory extends Inode {
    NameTree entries;
    final Deque<Change.Entry> unsynced = new ArrayDeque<>();

    OfDirectory(long number, NameTree entries, int links, Instant modified) {
      super(number, links, modified);
      this.entries = entries;
    }

    @Override
    Inode copy() {
      OfDirectory copy = copyStateTo(new OfDirectory(number, entries, links, modified));
      copy.unsynced.addAll(unsynced);
      return copy;
    }
  }
}
