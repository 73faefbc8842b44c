package io.ashlar.testkit.files;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The contents of stable storage: the state that a machine finds when power comes back.
 *
 * <p>This is a mutable reference to an immutable tree of {@link Stored} inodes, so a copy is O(1).
 * Not thread-safe.
 */
final class DurableState {
  private RadixTree<Stored> inodes;

  private DurableState(RadixTree<Stored> inodes) {
    this.inodes = inodes;
  }

  /** A formatted disk: an empty root directory. */
  static DurableState formatted() {
    return new DurableState(
        RadixTree.<Stored>empty().with(Disk.ROOT, Stored.OfDirectory.EMPTY.withLinks(1)));
  }

  DurableState copy() {
    return new DurableState(inodes);
  }

  @Nullable Stored get(long inode) {
    return inodes.get(inode);
  }

  /** The file as stored, or an empty one without a name. */
  Stored.OfFile file(long inode) {
    return inodes.get(inode) instanceof Stored.OfFile file ? file : Stored.OfFile.EMPTY;
  }

  /** The directory as stored, or an empty one without a name. */
  Stored.OfDirectory directory(long inode) {
    return inodes.get(inode) instanceof Stored.OfDirectory directory
        ? directory
        : Stored.OfDirectory.EMPTY;
  }

  /** Returns the reachable files that are not empty, by inode number. */
  SortedMap<Long, Stored.OfFile> files() {
    SortedMap<Long, Stored.OfFile> found = new TreeMap<>();
    Deque<Long> directories = new ArrayDeque<>();
    directories.add(Disk.ROOT);
    while (!directories.isEmpty()) {
      for (long child : directory(directories.remove()).entries().inodes()) {
        if (get(child) instanceof Stored.OfDirectory) {
          directories.add(child);
        } else if (file(child).image().size() > 0) {
          found.put(child, file(child));
        }
      }
    }
    return found;
  }

  int links(long inode) {
    Stored stored = inodes.get(inode);
    return stored == null ? 0 : stored.links();
  }

  void put(long inode, Stored stored) {
    inodes = inodes.with(inode, stored);
  }

  /**
   * Applies a directory change. A removal is skipped if the name is absent or refers to another
   * inode, because an earlier change may have been lost.
   *
   * @return the inode that the added name referred to before, or 0
   */
  long apply(Change.Entry change) {
    Change.Slot from = change.removed();
    if (from != null) {
      Stored.OfDirectory directory = directory(from.directory());
      if (directory.entries().get(from.name()) == change.inode()) {
        put(from.directory(), directory.withEntries(directory.entries().without(from.name())));
        addLinks(change.inode(), -1, change.ofDirectory());
      }
    }
    Change.Slot to = change.added();
    long displaced = 0;
    if (to != null) {
      Stored.OfDirectory directory = directory(to.directory());
      displaced = directory.entries().get(to.name());
      put(
          to.directory(),
          directory.withEntries(directory.entries().with(to.name(), change.inode())));
      addLinks(change.inode(), 1, change.ofDirectory());
      if (displaced != 0) {
        addLinks(displaced, -1, false);
      }
    }
    return displaced;
  }

  private void addLinks(long inode, int count, boolean ofDirectory) {
    Stored stored = inodes.get(inode);
    if (stored == null) {
      stored = ofDirectory ? Stored.OfDirectory.EMPTY : Stored.OfFile.EMPTY;
    }
    put(inode, stored.withLinks(stored.links() + count));
  }

  /**
   * Frees an inode.
   *
   * @return the children of a directory, whose link counts have been decremented
   */
  List<Long> remove(long inode) {
    List<Long> children = new ArrayList<>(directory(inode).entries().inodes());
    inodes = inodes.with(inode, null);
    for (long child : children) {
      addLinks(child, -1, false);
    }
    return children;
  }

  /** Frees {@code inode} if it has no links, together with everything that only it referred to. */
  void reclaim(long inode) {
    if (inodes.get(inode) != null && links(inode) == 0) {
      for (long child : remove(inode)) {
        reclaim(child);
      }
    }
  }
}
