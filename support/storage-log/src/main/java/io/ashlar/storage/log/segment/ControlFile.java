package io.ashlar.storage.log.segment;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.LogPosition;
import io.ashlar.storage.log.RecoveryMode;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.log.file.AppendableFile;
import io.ashlar.storage.log.file.FileKind;
import io.ashlar.storage.log.file.ReadableFile;
import io.ashlar.storage.log.file.RetryingFiles;
import io.ashlar.storage.log.file.StoreDirectory;
import io.ashlar.storage.log.file.UninterruptibleChannel;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.zip.CRC32C;

/**
 * The file {@code OLDEST} of a standalone log, which records which segments must exist. In a store,
 * the manifest does that.
 *
 * <p>The file stores three facts. The first is the oldest segment's number: a power loss can bring
 * back some released segments but not others, and recovery would mistake the gap for corruption.
 * The second is a durable position, without which a log that has lost its end would look complete.
 * The third is the highest segment number used, without which the log could reuse the number of a
 * deleted segment and continue before a position that a follower has saved.
 *
 * <p>A release must work on a full disk, so the file is overwritten in place. It has two copies of
 * its content, in different sectors. One is written only while the other is intact and durable, so
 * a power loss or a failed write tears at most one, and recovery may use either the old or the new
 * content until the release deletes a segment.
 *
 * <p>Thread-safe.
 */
final class ControlFile implements AutoCloseable {
  private static final String NAME = "OLDEST";
  private static final String NEXT_NAME = "OLDEST.next";

  private static final int COPY_BYTES = 3 * Long.BYTES + Integer.BYTES;

  /**
   * The offset of the second copy. It is the largest sector size of common disks, which write and
   * tear whole sectors.
   */
  private static final int SECOND_COPY = 4096;

  private static final int BYTES = SECOND_COPY + COPY_BYTES;

  private final StoreDirectory directory;
  private final Path file;
  private final ReentrantLock writing = new ReentrantLock();

  @GuardedBy("writing")
  private ReleasedRange released = ReleasedRange.before(1);

  @GuardedBy("writing")
  private long durable;

  /** Whether the last attempt to write the second copy failed. */
  @GuardedBy("writing")
  private boolean secondCopyMayBeTorn;

  /**
   * Each fsync repeats a failed {@link #raiseDurable}. These attempts share one cleanup until the
   * file has been replaced, or every fsync would wait while another program holds it.
   */
  @GuardedBy("writing")
  private RetryingFiles.Cleanup optionalUpdates = new RetryingFiles.Cleanup();

  /** The highest segment number that earlier runs are known to have used, or 0. */
  private int used;

  /**
   * Reads the file, or writes it if the directory contains no log.
   *
   * @param directory a locked directory, which is closed with this object
   * @param mode with {@link RecoveryMode#SKIP_CORRUPT}, a file that is corrupt or missing is
   *     rebuilt from the names of the segments
   * @throws CorruptionException if the file is corrupt, or missing although there are segments
   */
  ControlFile(StoreDirectory directory, RecoveryMode mode) {
    this.directory = directory;
    file = directory.resolve(NAME);
    // The caller will rely on the file, but its name may so far exist only in the operating
    // system's cache.
    directory.force();
    boolean exists = StoreDirectory.exists(file);
    if (exists && read()) {
      return;
    }
    List<Long> segments = directory.numbers(FileKind.LOG);
    if ((exists || !segments.isEmpty()) && mode != RecoveryMode.SKIP_CORRUPT) {
      throw new CorruptionException(file + (exists ? " is corrupted" : " is missing"));
    }
    released = ReleasedRange.before(segments.isEmpty() ? 1 : segments.get(0));
    if (!directory.isReadOnly()) {
      replace(encode(released, 0), new RetryingFiles.Cleanup());
    }
  }

  static boolean existsIn(StoreDirectory directory) {
    return StoreDirectory.exists(directory.resolve(NAME));
  }

  /** Deletes the file of a log that a {@link LogManifest} has taken over, if it is still there. */
  static void deleteFrom(StoreDirectory directory) {
    if (existsIn(directory)) {
      SegmentFiles.delete(directory.resolve(NEXT_NAME));
      SegmentFiles.delete(directory.resolve(NAME));
    }
  }

  @SuppressWarnings("GuardedBy") // Only used while the log opens, in one thread.
  private boolean read() {
    ByteBuffer bytes = ByteBuffer.wrap(ReadableFile.readAll(file, BYTES));
    if (bytes.capacity() != BYTES) {
      return false;
    }
    for (int at : new int[] {0, SECOND_COPY}) {
      if (bytes.getInt(at + 3 * Long.BYTES) == checksum(bytes.array(), at)) {
        used = bytes.position(at).getInt();
        released = new ReleasedRange(bytes.getInt(), bytes.getLong());
        durable = bytes.getLong();
        if (!directory.isReadOnly()) {
          repair(at);
        }
        return true;
      }
    }
    return false;
  }

  /** Writes the valid copy again, because its fsync may have failed, and then the other one. */
  @SuppressWarnings("GuardedBy") // Only used while the log opens, in one thread.
  private void repair(int valid) {
    if (SegmentFiles.isLinkedElsewhere(file)) {
      return; // The next change replaces the whole file.
    }
    try (UninterruptibleChannel channel = UninterruptibleChannel.openToWrite(file)) {
      for (int at : new int[] {valid, SECOND_COPY - valid}) {
        channel.write(ByteBuffer.wrap(encode(released, durable)), at);
        channel.force(false);
      }
    }
  }

  /** Returns what had been released when the log was opened. */
  @SuppressWarnings("GuardedBy") // Only used while the log opens, in one thread.
  ReleasedRange released() {
    return released;
  }

  /**
   * Returns the position up to which the log was known to be durable when the log was opened, or 0.
   */
  @SuppressWarnings("GuardedBy") // Only used while the log opens, in one thread.
  long durable() {
    return durable;
  }

  /** Returns a segment number that later segments must exceed, even if its file is gone. */
  long used() {
    return used;
  }

  /** Stores a release durably, unless this or a later one is stored already. */
  void advance(ReleasedRange next) {
    writing.lock();
    try {
      if (next.below() > released.below()) {
        store(next, durable, true);
      }
    } finally {
      writing.unlock();
    }
  }

  /** Records that a position is durable. Losing this update is harmless, so it is not fsynced. */
  void raiseDurable(long position) {
    writing.lock();
    try {
      if (position > durable) {
        store(released, position, false);
      }
    } catch (StorageException e) {
      // The records are durable regardless, and the next fsync tries again.
    } finally {
      writing.unlock();
    }
  }

  /**
   * Stores durably that the log may end at a position, and that the segment numbers up to the given
   * one must not be used again. Called while opening, before any segment is deleted.
   */
  @SuppressWarnings("GuardedBy") // Only used while the log opens, in one thread.
  void endAt(long position, long lastUsed) {
    boolean hasGap = lastUsed > Math.max(LogPosition.segment(position), released.below() - 1);
    if (position < durable || hasGap) {
      used = (int) Math.min(lastUsed, Integer.MAX_VALUE - 1);
      store(released, Math.min(position, durable), true);
    }
  }

  @GuardedBy("writing")
  private void store(ReleasedRange nextReleased, long nextDurable, boolean durably) {
    directory.verifyIdentity();
    byte[] copy = encode(nextReleased, nextDurable);
    if (SegmentFiles.isLinkedElsewhere(file)) {
      // Overwriting would change a backup, too.
      replace(copy, durably ? new RetryingFiles.Cleanup() : optionalUpdates);
      optionalUpdates = new RetryingFiles.Cleanup();
    } else {
      try (UninterruptibleChannel channel = UninterruptibleChannel.openToWrite(file)) {
        if (secondCopyMayBeTorn) {
          writeSecondCopy(channel, encode(released, durable)); // The first is the only intact one.
        }
        channel.write(ByteBuffer.wrap(copy), 0);
        if (durably) {
          channel.force(false);
          writeSecondCopy(channel, copy);
        }
      }
    }
    released = nextReleased;
    durable = nextDurable;
  }

  @GuardedBy("writing")
  private void writeSecondCopy(UninterruptibleChannel channel, byte[] copy) {
    secondCopyMayBeTorn = true;
    channel.write(ByteBuffer.wrap(copy), SECOND_COPY);
    channel.force(false);
    secondCopyMayBeTorn = false;
  }

  private void replace(byte[] copy, RetryingFiles.Cleanup cleanup) {
    byte[] bytes = ByteBuffer.allocate(BYTES).put(copy).put(SECOND_COPY, copy).array();
    Path next = directory.resolve(NEXT_NAME);
    try {
      cleanup.delete(next);
      try (AppendableFile written = AppendableFile.create(next)) {
        written.append(bytes, 0, BYTES);
        written.force();
      }
      cleanup.rename(next, file);
    } catch (IOException e) {
      throw new StorageException("cannot replace " + file, e);
    }
    directory.force();
  }

  private byte[] encode(ReleasedRange released, long durable) {
    ByteBuffer copy = ByteBuffer.allocate(COPY_BYTES);
    copy.putInt(used).putInt((int) released.below()).putLong(released.end()).putLong(durable);
    return copy.putInt(checksum(copy.array(), 0)).array();
  }

  private static int checksum(byte[] bytes, int at) {
    CRC32C checksum = new CRC32C();
    checksum.update(bytes, at, 3 * Long.BYTES);
    return (int) checksum.getValue();
  }

  /** Releases the lock on the directory. */
  @Override
  public void close() {
    directory.close();
  }
}
