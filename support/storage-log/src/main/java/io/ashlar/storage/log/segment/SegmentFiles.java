package io.ashlar.storage.log.segment;

import io.ashlar.storage.log.LogOptions;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.log.file.FileKind;
import io.ashlar.storage.log.file.RetryingFiles;
import io.ashlar.storage.log.file.SpaceReserve;
import io.ashlar.storage.log.file.StoreDirectory;
import io.ashlar.storage.log.file.UninterruptibleChannel;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * Creates the files of new segments and recycles those of obsolete ones. Up to a limit, obsolete
 * files are kept as spares. Their mapped windows are kept with them, because memory is unmapped
 * only by a garbage collection, which may not happen for a long time, and a mapped file keeps its
 * disk space even after it is deleted.
 *
 * <p>Spares left over from an earlier run of the store are deleted. One of them may contain records
 * of a segment whose name was lost in a power loss and whose number is now reused.
 *
 * <p>Thread-safe.
 */
final class SegmentFiles {
  private static final int RESERVE_BYTES = 512;

  private final StoreDirectory directory;
  private final int limit;
  private final SpaceReserve reserve;
  private final Queue<Spare> spares = new ConcurrentLinkedQueue<>();

  /**
   * A file available for reuse.
   *
   * @param file the file's path
   * @param windows its mapped memory
   */
  private record Spare(Path file, MappedWindows windows) {}

  SegmentFiles(StoreDirectory directory, int limit) {
    this.directory = directory;
    // A file that may have another link is never reused, so Windows has no use for spares.
    this.limit = StoreDirectory.isWindows(directory.path()) ? 0 : limit;
    reserve = new SpaceReserve(directory);
    for (long number : directory.numbers(FileKind.SPARE)) {
      delete(directory.file(FileKind.SPARE, number));
    }
  }

  /** Opens a new segment. Its file may still contain the records of an earlier segment. */
  Segment open(long number, LogOptions options, ByteBuffer gathered) {
    Path file = directory.log(number);
    for (Spare spare = spares.poll(); spare != null; spare = spares.poll()) {
      if (isLinkedElsewhere(spare.file)) {
        delete(spare.file);
      } else {
        move(spare.file, file);
        UninterruptibleChannel reopened = UninterruptibleChannel.openToWrite(file);
        return new Segment(number, directory, reopened, spare.windows, options, gathered);
      }
    }
    UninterruptibleChannel created = create(file);
    MappedWindows windows = new MappedWindows(options.stepBytes());
    return new Segment(number, directory, created, windows, options, gathered);
  }

  /**
   * Creates a segment's file. An existing file is replaced: it is left over from a prepared segment
   * that could not be deleted because of an I/O error.
   */
  private static UninterruptibleChannel create(Path file) {
    try {
      return UninterruptibleChannel.create(file);
    } catch (StorageException e) {
      if (!(e.getCause() instanceof FileAlreadyExistsException)) {
        throw e;
      }
      delete(file);
      return UninterruptibleChannel.create(file);
    }
  }

  /**
   * Sets aside a small file, if there is space for it. On a full disk it becomes the next segment,
   * so that the log can still be opened, rolled and then released.
   */
  void replenishReserve() {
    reserve.hold(RESERVE_BYTES); // If that fails, the next release tries again.
  }

  /**
   * Throws unless the reserve is held. Without the reserve, an append could use up the disk space
   * that the log needs to create a segment when it is next opened.
   */
  void requireReserve() {
    if (!reserve.hold(RESERVE_BYTES) && !(deleteSpares() && reserve.hold(RESERVE_BYTES))) {
      throw new StorageException(
          "cannot append to the log in " + directory + "; release records or free disk space",
          new IOException("No space left on device"));
    }
  }

  /** Opens a new segment in the reserve, or returns null if there is none. */
  @Nullable Segment openReserve(long number, LogOptions options, ByteBuffer gathered) {
    Path reserved = reserve.handOver();
    if (!StoreDirectory.exists(reserved)
        || (hasLinkCount(reserved) && !isOnlyLinkedHere(reserved))) {
      return null;
    }
    erase(reserved);
    move(reserved, directory.log(number));
    UninterruptibleChannel file;
    try {
      file = UninterruptibleChannel.openToWrite(directory.log(number));
    } catch (StorageException e) {
      move(directory.log(number), reserved); // The next attempt needs the segment's name.
      throw e;
    }
    MappedWindows windows = new MappedWindows(options.stepBytes());
    Segment segment = new Segment(number, directory, file, windows, options, gathered);
    segment.growInSmallSteps();
    return segment;
  }

  /**
   * Zeroes the reserve before it becomes a segment. A power loss can undo an earlier rename, so the
   * file may contain records. Their segment number is then reused, and they would look valid
   * although no recovery has returned them.
   */
  private static void erase(Path reserved) {
    try (UninterruptibleChannel file = UninterruptibleChannel.openToWrite(reserved)) {
      int bytes = (int) Math.min(file.size(), RESERVE_BYTES);
      file.truncate(bytes);
      file.write(ByteBuffer.allocate(bytes), 0);
      file.force(true);
    }
  }

  private static boolean hasLinkCount(Path file) {
    return file.getFileSystem().supportedFileAttributeViews().contains("unix");
  }

  /**
   * Returns whether a file has another hard link, which a backup may have created. Writing to the
   * file would then change the backup. Java cannot read the link count on Windows, so every file
   * there is assumed to have another link.
   */
  static boolean isLinkedElsewhere(Path file) {
    if (!hasLinkCount(file)) {
      return StoreDirectory.isWindows(file);
    }
    try {
      return !Integer.valueOf(1).equals(Files.getAttribute(file, "unix:nlink"));
    } catch (IOException e) {
      throw new StorageException("cannot read the link count of " + file, e);
    }
  }

  /**
   * Replaces a file with a copy if it has another hard link and is about to be truncated. The other
   * link may belong to a log that is still appending to it.
   */
  static void unshareIfLonger(Path file, long length) {
    Path copy = file.resolveSibling("SEGMENT.next");
    try {
      if (!hasLinkCount(file) || !isLinkedElsewhere(file) || Files.size(file) <= length) {
        return;
      }
      Files.copy(file, copy, StandardCopyOption.REPLACE_EXISTING);
    } catch (IOException e) {
      throw new StorageException("cannot copy " + file + ", which a hard link shares", e);
    }
    try (UninterruptibleChannel copied = UninterruptibleChannel.openToWrite(copy)) {
      copied.force(true);
    }
    move(copy, file);
  }

  /**
   * Closes an obsolete segment and keeps its file as a spare, or deletes it if there are enough
   * spares.
   */
  void retire(Segment segment) {
    if (spares.size() >= limit) {
      discard(segment);
      return;
    }
    segment.close();
    Path spare = directory.file(FileKind.SPARE, segment.number());
    move(directory.log(segment.number()), spare);
    spares.add(new Spare(spare, segment.windows()));
  }

  /** Closes a segment, deletes its file, and frees the file's space immediately. */
  void discard(Segment segment) {
    try (segment) {
      if (isOnlyLinkedHere(directory.log(segment.number()))) {
        segment.shrink(0);
      }
    }
    delete(segment.number());
  }

  /** Deletes the spares, and frees their space immediately. Returns whether there were any. */
  boolean deleteSpares() {
    boolean any = !spares.isEmpty();
    if (any) {
      directory.verifyIdentity();
    }
    for (Spare spare = spares.poll(); spare != null; spare = spares.poll()) {
      free(spare.file);
    }
    return any;
  }

  /**
   * Deletes a released segment of an earlier run, and frees its space immediately. That run may
   * have mapped the file in this process.
   */
  void discardInherited(long number) {
    free(directory.log(number));
  }

  private static void free(Path path) {
    if (isOnlyLinkedHere(path)) {
      try (UninterruptibleChannel file = UninterruptibleChannel.openToWrite(path)) {
        file.truncate(0);
      } catch (StorageException e) {
        // The space is freed later, when a garbage collection unmaps the file.
      }
    }
    delete(path);
  }

  /** Returns false if the number of links is unknown, for example because the file is gone. */
  private static boolean isOnlyLinkedHere(Path file) {
    try {
      return !isLinkedElsewhere(file);
    } catch (StorageException e) {
      return false;
    }
  }

  /** Deletes a segment's file. */
  void delete(long number) {
    delete(directory.log(number));
  }

  private static void move(Path from, Path to) {
    try {
      RetryingFiles.rename(from, to);
    } catch (IOException e) {
      throw new StorageException("cannot rename " + from + " to " + to, e);
    }
  }

  static void delete(Path file) {
    try {
      RetryingFiles.delete(file);
    } catch (IOException e) {
      throw new StorageException("cannot delete " + file, e);
    }
  }
}
