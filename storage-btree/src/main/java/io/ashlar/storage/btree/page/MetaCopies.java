package io.ashlar.storage.btree.page;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.log.file.UninterruptibleChannel;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The two copies of the {@link MetaPage}, in separate blocks. Thread-safe, but only one thread at a
 * time may commit.
 *
 * <p>At any moment, one copy is <em>open</em> for writes, and the other one is intact and durable.
 * A power loss can therefore tear only the open one. A checkpoint opens the first copy and then the
 * second, each after an fsync that has covered all writes to the other.
 *
 * <p>Between checkpoints, the open copy also receives the position up to which the log is durable,
 * once for each segment and without an fsync. It lets a recovery notice that a segment with
 * acknowledged commits was deleted or emptied, although no checkpoint has fsynced that segment. A
 * commit never waits for a checkpoint to record it.
 */
public final class MetaCopies {
  private static final int FIRST = 0;
  private static final int SECOND = 1;

  private final UninterruptibleChannel channel;
  private final AtomicLong durablePosition;

  /** Held while a copy is written or read, but never during an fsync. */
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private int openSlot = SECOND;

  @GuardedBy("lock")
  private MetaPage openCopy;

  /** Whether the last write to the open copy has failed. */
  @GuardedBy("lock")
  private boolean mayBeTorn;

  @GuardedBy("lock")
  private long writes;

  private volatile MetaPage committed;

  /** The durable position in the last copy that was written without a failure. */
  private volatile long writtenPosition;

  /** Reads the copies. */
  MetaCopies(UninterruptibleChannel channel) {
    this.channel = channel;
    committed = readNewest(channel);
    openCopy = committed;
    writtenPosition = committed.durablePosition();
    durablePosition = new AtomicLong(writtenPosition);
  }

  /** Writes both copies of a new file, and makes the whole file durable. */
  static void create(UninterruptibleChannel channel, MetaPage meta) {
    channel.write(meta.encode(), offsetOf(FIRST));
    channel.write(meta.encode(), offsetOf(SECOND));
    channel.force(/* metaData= */ true);
  }

  /**
   * Returns the newer of the valid copies. The first copy is always written first, so the second
   * can have a newer checkpoint only if the disk has lost a write.
   */
  private static MetaPage readNewest(UninterruptibleChannel channel) {
    MetaPage first = MetaPage.read(channel, FIRST);
    MetaPage second = MetaPage.read(channel, SECOND);
    MetaPage newest = first == null || (second != null && isNewer(second, first)) ? second : first;
    if (newest == null) {
      throw new CorruptionException(
          channel.path()
              + " has no valid meta page: it is corrupt, or not the file of a BTreeStore");
    }
    return newest;
  }

  private static boolean isNewer(MetaPage one, MetaPage other) {
    return one.checkpoint() == other.checkpoint()
        ? one.durablePosition() > other.durablePosition()
        : one.checkpoint() > other.checkpoint();
  }

  /**
   * Makes sure that the newest checkpoint is durable, before any page of an older one is reused.
   * After a kill or a failed fsync, a copy may be in the page cache only, and so may the whole file
   * if an operator has just copied the store.
   */
  void prepareForWriting() {
    MetaPage first = MetaPage.read(channel, FIRST);
    MetaPage second = MetaPage.read(channel, SECOND);
    if (first == null || second == null || first.checkpoint() != second.checkpoint()) {
      commit(committed);
      return;
    }
    // The first copy was durable before the second was written. The second is written again,
    // because after a failed fsync the operating system would skip it in the next one.
    lock.lock();
    try {
      write();
    } finally {
      lock.unlock();
    }
    channel.force(/* metaData= */ true);
  }

  /** {@return the last checkpoint that was committed, or that the file had when it was opened} */
  public MetaPage committed() {
    return committed;
  }

  /** Reads the newest copy, and throws an exception unless both are valid. */
  public MetaPage verify() {
    lock.lock();
    try {
      if (MetaPage.read(channel, FIRST) == null || MetaPage.read(channel, SECOND) == null) {
        throw new CorruptionException(
            channel.path() + ": a meta page has a wrong checksum; the next checkpoint replaces it");
      }
      return readNewest(channel);
    } finally {
      lock.unlock();
      writeDurablePosition();
    }
  }

  /**
   * Makes all written pages durable, then one copy, and then the other. Afterwards neither refers
   * to pages or log segments of the previous checkpoint.
   *
   * @throws StorageException if either checkpoint may be the durable one. It must not be repeated
   */
  public void commit(MetaPage next) {
    forceAndOpen(FIRST, next, /* metaData= */ true);
    forceAndOpen(SECOND, next, /* metaData= */ false);
    channel.force(/* metaData= */ false);
    committed = next;
  }

  /** Fsyncs the file until the open copy is intact and durable, and then writes another one. */
  private void forceAndOpen(int slot, MetaPage next, boolean metaData) {
    boolean isOpened = false;
    while (!isOpened) {
      long covered = repairOpenCopy();
      channel.force(metaData);
      lock.lock();
      try {
        if (writes == covered) {
          openSlot = slot;
          openCopy = next;
          write();
          isOpened = true;
        }
      } finally {
        lock.unlock();
      }
    }
    writeDurablePosition();
  }

  /** Repeats a failed write, and returns the number of writes so far. */
  private long repairOpenCopy() {
    lock.lock();
    try {
      if (mayBeTorn) {
        write();
      }
      return writes;
    } finally {
      lock.unlock();
    }
  }

  /** Records that the log is durable up to a position. This neither blocks nor fails. */
  public void raiseDurablePosition(long position) {
    if (position > writtenPosition) {
      durablePosition.accumulateAndGet(position, Math::max);
      writeDurablePosition();
    }
  }

  /** Does nothing while another thread has the lock, which checks the position afterwards. */
  private void writeDurablePosition() {
    while (writtenPosition < durablePosition.get()) {
      if (!lock.tryLock()) {
        return;
      }
      try {
        // An earlier format has no such field. The checkpoint that converts it writes the position.
        if (openCopy.format() != MetaPage.FORMAT) {
          return;
        }
        write();
      } catch (StorageException e) {
        return; // The log is durable regardless, and its next fsync repeats the write.
      } finally {
        lock.unlock();
      }
    }
  }

  @GuardedBy("lock")
  private void write() {
    writes++;
    if (openCopy.format() == MetaPage.FORMAT) {
      openCopy = openCopy.withDurablePosition(durablePosition.get());
    }
    mayBeTorn = true;
    channel.write(openCopy.encode(), offsetOf(openSlot));
    mayBeTorn = false;
    writtenPosition = openCopy.durablePosition();
  }

  private static long offsetOf(int slot) {
    return (long) slot * MetaPage.BLOCK_BYTES;
  }
}
