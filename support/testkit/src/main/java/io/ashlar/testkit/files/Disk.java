package io.ashlar.testkit.files;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Models a disk with a page cache: the visible state, the durable state, and the unsynced changes
 * between them.
 *
 * <p>{@link Inode}s hold what the running system sees, the {@link DurableState} what is stored. An
 * inode for which the two differ is <em>unsettled</em>; the unsettled ones are kept in a map of
 * their own, so that the cost of a crash image depends only on the changes since the last {@code
 * force}, whatever the size of the disk. An inode is freed when no name, handle or unsynced change
 * refers to it.
 *
 * <p>Not thread-safe: the file system's lock guards it.
 */
final class Disk {
  static final long ROOT = 1;

  private final DurableState durableState;
  private final Map<Long, Inode> inodes = new HashMap<>();
  private final SortedMap<Long, Inode> unsettled = new TreeMap<>();
  private long lastInode;
  private long lastSequence;

  Disk() {
    this(DurableState.formatted(), ROOT);
  }

  private Disk(DurableState durableState, long lastInode) {
    this.durableState = durableState;
    this.lastInode = lastInode;
  }

  Inode.OfDirectory root() {
    return (Inode.OfDirectory) Objects.requireNonNull(inode(ROOT));
  }

  /** Returns the inode with this name in a directory, or null. */
  @Nullable Inode child(Inode.OfDirectory directory, String name) {
    long number = directory.entries.get(name);
    return number == 0 ? null : inode(number);
  }

  private @Nullable Inode inode(long number) {
    Inode loaded = inodes.get(number);
    return loaded != null ? loaded : load(number);
  }

  private @Nullable Inode load(long number) {
    Inode inode =
        switch (durableState.get(number)) {
          case null -> null;
          case Stored.OfFile file ->
              new Inode.OfFile(number, file.image(), file.links(), file.modified());
          case Stored.OfDirectory directory ->
              new Inode.OfDirectory(
                  number, directory.entries(), directory.links(), directory.modified());
        };
    if (inode != null) {
      inodes.put(number, inode);
    }
    return inode;
  }

  /** Returns the size of all files that have a name or are open. */
  long usedBytes() {
    loadAll(root());
    return inodes.values().stream()
        .filter(inode -> inode.links > 0 || inode.handles > 0)
        .mapToLong(inode -> inode instanceof Inode.OfFile file ? file.content.size() : 0)
        .sum();
  }

  private void loadAll(Inode.OfDirectory directory) {
    for (long number : directory.entries.inodes()) {
      if (inode(number) instanceof Inode.OfDirectory child) {
        loadAll(child);
      }
    }
  }

  // Names

  Inode.OfFile createFile(Inode.OfDirectory parent, String name, Instant now) {
    Inode.OfFile file = new Inode.OfFile(++lastInode, Content.Image.EMPTY, 0, now);
    inodes.put(file.number, file);
    link(parent, name, file, now);
    return file;
  }

  void createDirectory(Inode.OfDirectory parent, String name, Instant now) {
    Inode.OfDirectory directory = new Inode.OfDirectory(++lastInode, NameTree.EMPTY, 0, now);
    inodes.put(directory.number, directory);
    link(parent, name, directory, now);
  }

  void link(Inode.OfDirectory parent, String name, Inode inode, Instant now) {
    inode.links++;
    parent.entries = parent.entries.with(name, inode.number);
    changed(parent, parent, inode, null, new Change.Slot(parent.number, name), null, now);
  }

  void unlink(Inode.OfDirectory parent, String name, Instant now) {
    Inode inode = Objects.requireNonNull(child(parent, name));
    inode.links--;
    parent.entries = parent.entries.without(name);
    changed(parent, parent, inode, new Change.Slot(parent.number, name), null, null, now);
  }

  void rename(
      Inode.OfDirectory from, String oldName, Inode.OfDirectory to, String newName, Instant now) {
    Inode inode = Objects.requireNonNull(child(from, oldName));
    Inode replaced = child(to, newName);
    if (replaced != null) {
      replaced.links--;
    }
    from.entries = from.entries.without(oldName);
    to.entries = to.entries.with(newName, inode.number);
    Change.Slot removed = new Change.Slot(from.number, oldName);
    changed(from, to, inode, removed, new Change.Slot(to.number, newName), replaced, now);
  }

  private void changed(
      Inode.OfDirectory from,
      Inode.OfDirectory to,
      Inode inode,
      Change.@Nullable Slot removed,
      Change.@Nullable Slot added,
      @Nullable Inode replaced,
      Instant now) {
    Change.Entry change =
        new Change.Entry(
            ++lastSequence,
            inode.number,
            inode instanceof Inode.OfDirectory,
            removed,
            added,
            replaced == null ? 0 : replaced.number);
    pin(inode);
    if (replaced != null) {
      pin(replaced);
    }
    record(from, change, now);
    if (change.crossesDirectories()) {
      record(to, change, now);
    }
  }

  private void record(Inode.OfDirectory directory, Change.Entry change, Instant now) {
    directory.unsynced.add(change);
    directory.modified = now;
    unsettled.put(directory.number, directory);
  }

  private void pin(Inode inode) {
    inode.pins++;
    unsettled.put(inode.number, inode);
  }

  // Bytes

  void write(Inode.OfFile file, long position, byte[] bytes, Instant now) {
    if (bytes.length > 0) {
      file.content.write(position, bytes, 0, bytes.length);
      record(file, new Change.Write(++lastSequence, position, bytes), now);
    }
  }

  void truncate(Inode.OfFile file, long size, Instant now) {
    if (size < file.content.size()) {
      file.content.resize(size);
      record(file, new Change.Truncate(++lastSequence, size), now);
    }
  }

  private void record(Inode.OfFile file, Change.OfFile change, Instant now) {
    if (file.unsynced.isEmpty()) {
      unsettled.put(file.number, file);
    }
    file.unsynced.add(change);
    file.modified = now;
  }

  /** Sets the modification time. Unlike other changes, this one has no sequence number. */
  void touch(Inode inode, Instant modified) {
    inode.modified = modified;
    inode.touched = true;
    unsettled.put(inode.number, inode);
  }

  // Durability

  /**
   * Makes a file's bytes durable. With {@code metadata}, its new size also survives {@link
   * CrashPolicy#GROWTH_LOST}.
   */
  void force(Inode.OfFile file, boolean metadata) {
    force(file, metadata, List.of());
  }

  /**
   * Makes the sectors of a synchronous write durable, together with earlier truncations. As with
   * {@code O_SYNC} on Linux, earlier writes to other sectors remain unsynced.
   */
  void forceRange(Inode.OfFile file, long position, int length, boolean metadata) {
    int sector = Change.Write.SECTOR_BYTES;
    long start = position / sector * sector;
    long end = Math.ceilDiv(position + length, sector) * sector;
    List<Change.OfFile> forced = new ArrayList<>();
    List<Change.Write> remaining = new ArrayList<>();
    for (Change.OfFile change : file.unsynced) {
      if (change instanceof Change.Write write) {
        forced.addAll(write.within(start, end));
        remaining.addAll(write.within(0, start));
        remaining.addAll(write.within(end, Long.MAX_VALUE));
      } else {
        forced.add(change);
        List<Change.Write> earlier = List.copyOf(remaining);
        remaining.clear();
        earlier.forEach(
            write -> remaining.addAll(write.within(0, change.sizeAfter(Long.MAX_VALUE))));
      }
    }
    file.unsynced = forced;
    force(file, metadata, remaining);
  }

  private void force(Inode.OfFile file, boolean metadata, List<Change.Write> remaining) {
    Stored.OfFile before = durableState.file(file.number);
    boolean grows = metadata && before.forcedSize() < before.image().size();
    if ((!file.unsynced.isEmpty() || grows || file.touched) && isReachable(file)) {
      Content.Image image =
          file.diverged || !remaining.isEmpty() ? replayed(before, file) : file.content.image();
      long forcedSize = metadata ? image.size() : Math.min(before.forcedSize(), image.size());
      durableState.put(
          file.number, new Stored.OfFile(image, forcedSize, before.links(), file.modified));
    }
    file.unsynced = new ArrayList<>(remaining);
    file.touched = false;
    releaseIfPossible(file.number);
  }

  private static Content.Image replayed(Stored.OfFile before, Inode.OfFile file) {
    Content content = new Content(before.image());
    file.unsynced.forEach(change -> change.applyTo(content));
    return content.image();
  }

  /** Makes a directory's entries and its modification time durable. */
  void force(Inode.OfDirectory directory) {
    Stored.OfDirectory before = durableState.directory(directory.number);
    if (!before.modified().equals(directory.modified) && isReachable(directory)) {
      durableState.put(directory.number, before.withModified(directory.modified));
    }
    directory.touched = false;
    commitThrough(directory, Long.MAX_VALUE);
  }

  /**
   * Makes a directory's changes durable up to {@code sequence}. As in a journaling file system, a
   * rename between two directories is one transaction on both. The other directory's earlier
   * changes are therefore committed first, as are the changes that make the destination reachable.
   */
  private void commitThrough(Inode.OfDirectory directory, long sequence) {
    Deque<Change.Entry> changes = directory.unsynced;
    while (!changes.isEmpty() && changes.getFirst().sequence() <= sequence) {
      Change.Entry change = changes.getFirst();
      if (change.crossesDirectories()) {
        commitPrerequisites(change);
        Inode.OfDirectory other = other(change, directory);
        commitThrough(other, change.sequence() - 1);
        other.unsynced.removeFirst();
        changes.removeFirst();
        commit(change);
        releaseIfPossible(other.number);
      } else {
        changes.removeFirst();
        commit(change);
      }
    }
    releaseIfPossible(directory.number);
  }

  /**
   * Commits the creation of a move's destination directory. If a directory is moved, also commits
   * all earlier directory moves.
   */
  private void commitPrerequisites(Change.Entry move) {
    commitCreation(Objects.requireNonNull(move.added()).directory());
    if (move.movesDirectory()) {
      for (Inode inode : List.copyOf(unsettled.values())) {
        if (inode instanceof Inode.OfDirectory directory) {
          commitMovesOfDirectories(directory, move.sequence());
        }
      }
    }
  }

  private void commitMovesOfDirectories(Inode.OfDirectory directory, long before) {
    for (Change.Entry change : List.copyOf(directory.unsynced)) {
      if (change.movesDirectory() && change.sequence() < before) {
        commitThrough(directory, change.sequence());
      }
    }
  }

  /** Commits the creation of a directory and of its ancestors, unless it is already durable. */
  private void commitCreation(long number) {
    if (durableState.links(number) > 0) {
      return;
    }
    for (Inode inode : List.copyOf(unsettled.values())) {
      if (inode instanceof Inode.OfDirectory parent) {
        for (Change.Entry change : List.copyOf(parent.unsynced)) {
          if (change.inode() == number && change.removed() == null) {
            commitCreation(parent.number);
            commitThrough(parent, change.sequence());
          }
        }
      }
    }
  }

  private Inode.OfDirectory other(Change.Entry change, Inode.OfDirectory directory) {
    return (Inode.OfDirectory)
        Objects.requireNonNull(inodes.get(change.otherThan(directory.number)));
  }

  private void commit(Change.Entry change) {
    long displaced = durableState.apply(change);
    unpin(change);
    if (displaced != 0) {
      releaseIfPossible(displaced);
    }
  }

  private void unpin(Change.Entry change) {
    unpin(change.inode());
    if (change.replaced() != 0) {
      unpin(change.replaced());
    }
  }

  private void unpin(long number) {
    Inode inode = Objects.requireNonNull(inodes.get(number));
    inode.pins--;
    releaseIfPossible(number);
  }

  /** Simulates a failed {@code force}, which drops unsynced changes instead of storing them. */
  void failForce(Inode inode) {
    switch (inode) {
      // Writes are dropped, but truncations are kept. Otherwise, the next fsync would bring back
      // bytes beyond an end of file that programs have already seen.
      case Inode.OfFile file ->
          file.diverged |= file.unsynced.removeIf(Change.Write.class::isInstance);
      case Inode.OfDirectory directory -> {
        while (!directory.unsynced.isEmpty()) {
          drop(directory, directory.unsynced.removeFirst());
        }
      }
    }
    releaseIfPossible(inode.number);
  }

  private void drop(Inode.OfDirectory directory, Change.Entry change) {
    directory.diverged = true;
    if (change.crossesDirectories()) {
      Inode.OfDirectory other = other(change, directory);
      other.unsynced.remove(change);
      other.diverged = true;
    }
    Objects.requireNonNull(inodes.get(change.inode())).diverged = true;
    if (change.replaced() != 0) {
      Objects.requireNonNull(inodes.get(change.replaced())).diverged = true;
    }
    unpin(change);
  }

  /** Makes everything durable. */
  void sync() {
    for (Inode inode : List.copyOf(unsettled.values())) {
      switch (inode) {
        case Inode.OfFile file -> force(file, true);
        case Inode.OfDirectory directory -> force(directory);
      }
    }
  }

  /** Makes the entries of all directories durable, but not the content of files. */
  void syncDirectories() {
    for (Inode inode : List.copyOf(unsettled.values())) {
      if (inode instanceof Inode.OfDirectory directory) {
        force(directory);
      }
    }
  }

  void release(Inode inode) {
    inode.handles--;
    releaseIfPossible(inode.number);
  }

  private boolean isReachable(Inode inode) {
    return inode.links > 0 || inode.pins > 0 || durableState.links(inode.number) > 0;
  }

  /** Frees an inode that is unreachable, or stops tracking it as unsettled once it is durable. */
  private void releaseIfPossible(long number) {
    Inode inode = inodes.get(number);
    if (inode == null) {
      if (durableState.get(number) != null && durableState.links(number) == 0) {
        free(number);
      }
    } else if (!isReachable(inode)) {
      if (inode instanceof Inode.OfDirectory directory && !directory.unsynced.isEmpty()) {
        commitThrough(directory, Long.MAX_VALUE);
        return;
      }
      unsettled.remove(number);
      if (inode.handles == 0) {
        inodes.remove(number);
      }
      free(number);
    } else if (isSettled(inode)) {
      unsettled.remove(number);
    }
  }

  private void free(long number) {
    for (long child : durableState.remove(number)) {
      releaseIfPossible(child);
    }
  }

  private boolean isSettled(Inode inode) {
    if (inode.pins > 0 || inode.diverged || inode.touched) {
      return false;
    }
    return switch (inode) {
      case Inode.OfFile file ->
          file.unsynced.isEmpty()
              && durableState.file(file.number).forcedSize() == file.content.size();
      case Inode.OfDirectory directory -> directory.unsynced.isEmpty();
    };
  }

  // Decay

  /** Flips one uniformly chosen bit of the stored data. Returns false if no data is stored. */
  boolean decay(RandomChoices choices) {
    SortedMap<Long, Stored.OfFile> files = durableState.files();
    long bytes = files.values().stream().mapToLong(file -> file.image().size()).sum();
    if (bytes == 0) {
      return false;
    }
    long at = choices.below(bytes);
    for (Map.Entry<Long, Stored.OfFile> file : files.entrySet()) {
      long size = file.getValue().image().size();
      if (at < size) {
        decay(file.getKey(), file.getValue(), at, choices.below(Byte.SIZE));
        break;
      }
      at -= size;
    }
    return true;
  }

  private void decay(long number, Stored.OfFile stored, long position, int bit) {
    Content content = new Content(stored.image());
    content.flip(position, bit);
    durableState.put(number, stored.withImage(content.image()));
    // Reads see the flipped bit too, unless the byte comes from a change that is only in memory.
    if (inodes.get(number) instanceof Inode.OfFile file
        && !file.diverged
        && file.unsynced.stream().noneMatch(change -> change.covers(position))) {
      file.content.flip(position, bit);
    }
  }

  // Images

  /** Returns the disk as a power loss at this moment would leave it. */
  Disk powerLoss(CrashPolicy policy, RandomChoices choices) {
    return new Disk(
        PowerLoss.after(durableState, List.copyOf(unsettled.values()), policy, choices), lastInode);
  }

  /**
   * Returns the disk as a process kill at this moment would leave it. The page cache survives,
   * including all unsynced changes.
   *
   * @param torn the write that was in progress, or null
   */
  Disk processKill(@Nullable WriteInFlight torn, RandomChoices choices, Instant now) {
    Disk copy = new Disk(durableState.copy(), lastInode);
    copy.lastSequence = lastSequence;
    for (Inode inode : unsettled.values()) {
      if (isReachable(inode)) {
        Inode survivor = inode.copy();
        copy.inodes.put(survivor.number, survivor);
        copy.unsettled.put(survivor.number, survivor);
      }
    }
    if (torn != null && copy.inode(torn.file()) instanceof Inode.OfFile file) {
      byte[] written = new byte[choices.below(torn.bytes().remaining() + 1)];
      torn.bytes().duplicate().get(written);
      copy.write(file, torn.position(), written, now);
    }
    return copy;
  }

  /** A write that has been announced and not yet done. */
  record WriteInFlight(long file, long position, ByteBuffer bytes) {}
}
