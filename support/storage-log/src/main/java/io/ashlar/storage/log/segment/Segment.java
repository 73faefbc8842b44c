package io.ashlar.storage.log.segment;

import io.ashlar.storage.log.LogOptions;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.log.file.StoreDirectory;
import io.ashlar.storage.log.file.UninterruptibleChannel;
import io.ashlar.storage.log.record.FragmentWriter;
import io.ashlar.storage.log.record.LogLayout;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * One file of the log. It grows in steps by writing zeros, never by mapping memory beyond its end:
 * if the disk is full, a store into such memory is lost. For the same reason, it is mapped only on
 * a file system that {@linkplain StoreDirectory#allowsMapping overwrites in place}.
 *
 * <p>There, records are written through mapped memory until the file's second fsync. From then on
 * they go through a buffer, with one system call each. An append through mapped memory takes a
 * twentieth of the time, but syncing it takes about ten times as long. A single fsync does not show
 * that more will follow, because an application may fsync only when it closes the log or takes a
 * checkpoint.
 *
 * <p>Two threads use a segment at a time: one appends, one fsyncs. The log's volatile position
 * publishes the appending thread's writes to the syncing thread.
 */
final class Segment implements AutoCloseable {
  /** The step by which a segment grows while disk space is short: one block of the file system. */
  private static final int SMALL_STEP_BYTES = 4096;

  private final long number;
  private final StoreDirectory directory;
  private final UninterruptibleChannel file;

  private final MappedWindows windows;
  private final FragmentWriter fragments;

  // Owned by the appending thread, and before that by the thread that prepares the segment

  /**
   * Fragments not written to the file yet. The buffer belongs to the log, which lends it to its
   * current segment.
   */
  private final ByteBuffer gathered;

  /** The file offset at which the content of {@link #gathered} belongs. */
  private long gatheredFrom;

  private long end;
  private long allocated;
  private int stepBytes;

  /** Whether appends currently go through mapped memory. */
  private boolean maps;

  /** Whether the segment allocates and maps nothing ahead, until it receives its first record. */
  private boolean isLazy;

  private boolean doubles;

  private @Nullable MappedByteBuffer window;
  private long windowStart;
  private long windowEnd;

  // Shared by the appending and the syncing thread

  /** Set by the syncing thread to stop the appending thread from using mapped memory. */
  private volatile boolean isForcedRepeatedly;

  /** The offset at which the appending thread stopped using mapped memory. */
  private volatile long mappedEnd = Long.MAX_VALUE;

  /**
   * Set by the appending thread after the file has grown, cleared by the syncing thread before it
   * fsyncs.
   */
  private volatile boolean grown = true;

  /**
   * Set by the appending thread after it has erased a failed record, cleared by the syncing thread
   * before it fsyncs.
   */
  private volatile boolean erased;

  // Owned by the syncing thread

  /** The offset up to which the mapped memory has been fsynced. */
  private long mappedForced;

  /** Whether an fsync has completed. */
  private boolean hasBeenForced;

  private volatile boolean isNameDurable;

  /** Set by the syncing thread, or by another one after the last fsync of this segment. */
  private volatile boolean closed;

  /**
   * Creates a segment on an open file.
   *
   * @param file an empty file, or a reused one with its old content. It is closed with the segment
   * @param windows the mapped memory of the file
   * @param gathered a direct buffer of two blocks, used only while records are appended to this
   *     segment
   */
  Segment(
      long number,
      StoreDirectory directory,
      UninterruptibleChannel file,
      MappedWindows windows,
      LogOptions options,
      ByteBuffer gathered) {
    this.number = number;
    this.directory = directory;
    this.file = file;
    this.windows = windows;
    this.gathered = gathered;
    fragments = new FragmentWriter(this::bufferAt, number);
    stepBytes = options.stepBytes();
    maps = options.mapped() && directory.allowsMapping();
    allocated = file.size();
  }

  private static long roundUp(long bytes, int step) {
    return Math.ceilDiv(bytes, step) * step;
  }

  long number() {
    return number;
  }

  /** Returns the end of the last record. */
  long end() {
    return end;
  }

  // Appending

  /** Allocates space for the first records and maps memory for them. */
  void prepare() {
    reserve(0);
    if (maps) {
      memory(0);
    }
  }

  /** Allocates space only for the notes of a segment that may never receive a record. */
  void prepareLazily() {
    isLazy = true;
    allocate(LogLayout.HEADER_BYTES);
  }

  /** Makes a small file double, so that a short run writes and fsyncs no whole step of zeros. */
  void doubleWhileSmall() {
    doubles = true;
  }

  /** Makes the file grow only as far as its records need from now on. */
  void growInSmallSteps() {
    stepBytes = Math.min(stepBytes, SMALL_STEP_BYTES);
    if (maps) {
      stopMapping();
    }
  }

  /** Allocates space in the file for one more record. If that fails, nothing has changed. */
  void reserve(int length) {
    isLazy = false;
    long latest = LogLayout.latestEnd(end, length);
    allocate(maps ? windows.start(windows.index(latest - 1) + 1) : latest);
  }

  /** Appends a record. If that fails, the next record overwrites it. */
  void append(long synced, byte[] bytes, int offset, int length) {
    isLazy = false;
    begin();
    finish(fragments.record(end, synced, bytes, offset, length));
  }

  /** Appends a note: see {@link LogLayout#NOTE}. */
  void note(long synced, byte[] bytes) {
    begin();
    finish(fragments.note(end, synced, bytes));
  }

  /**
   * Erases a record whose append has failed. The record may nevertheless be complete in the file,
   * and recovery would then return it. There is nothing to erase if the file ends before it.
   */
  void eraseFailed() {
    if (LogLayout.fragmentAt(end) + LogLayout.HEADER_BYTES <= allocated) {
      begin();
      fragments.terminator(end);
      write();
      erased = true;
    }
  }

  private void begin() {
    gathered.clear();
    if (maps && isForcedRepeatedly) {
      stopMapping();
    }
  }

  private void stopMapping() {
    maps = false;
    mappedEnd = end;
  }

  private void finish(long newEnd) {
    fragments.terminator(newEnd);
    write();
    end = newEnd;
  }

  private ByteBuffer bufferAt(long offset, int bytes) {
    if (maps && !isLazy) {
      MappedByteBuffer memory = memory(offset);
      if (memory != null) {
        return memory.position((int) (offset - windowStart));
      }
    }
    allocate(offset + bytes);
    if (gathered.remaining() < bytes) {
      write();
    }
    if (gathered.position() == 0) {
      gatheredFrom = offset;
    }
    return gathered;
  }

  private void write() {
    if (gathered.position() > 0) {
      file.write(gathered.flip(), gatheredFrom);
      gathered.clear();
    }
  }

  /**
   * Returns the mapped window that contains an offset, or null if the file system does not support
   * mapping.
   */
  private @Nullable MappedByteBuffer memory(long offset) {
    return offset >= windowStart && offset < windowEnd ? window : enter(offset);
  }

  private @Nullable MappedByteBuffer enter(long offset) {
    int index = windows.index(offset);
    long start = windows.start(index);
    long next = windows.start(index + 1);
    if (index == windows.count()) {
      allocate(next);
      try {
        windows.add(file.map(start, (int) (next - start)));
      } catch (UnsupportedOperationException e) {
        stopMapping();
        return null;
      }
    }
    window = windows.get(index);
    windowStart = start;
    windowEnd = next;
    return window;
  }

  /**
   * Ensures that the file has at least the given size. It usually has, and each write checks this
   * several times. Growing is therefore a separate method, which the JIT need not inline into every
   * caller.
   */
  private void allocate(long needed) {
    if (needed > Math.min(allocated, LogLayout.LARGEST_FILE)) {
      grow(needed);
    }
  }

  private void grow(long needed) {
    if (needed > LogLayout.LARGEST_FILE) {
      throw new StorageException(file.path() + " is full at " + end + " bytes", null);
    }
    long usualStep =
        doubles ? Math.max(SMALL_STEP_BYTES, Long.highestOneBit(allocated)) : stepBytes;
    long step = isLazy ? SMALL_STEP_BYTES : usualStep;
    long size = roundUp(needed, (int) Math.min(stepBytes, step));
    file.extend(allocated, size);
    allocated = size;
    grown = true;
  }

  // Syncing

  /** Returns whether a failed record was erased since the last fsync. */
  boolean isErased() {
    return erased;
  }

  /**
   * Makes the segment and its name durable.
   *
   * @param upTo the end of the last record that must become durable, which has been appended
   * @throws StorageException if the segment may not be durable. The fsync must not be retried then
   */
  void force(long upTo) {
    isForcedRepeatedly = hasBeenForced;
    long mapped = Math.min(upTo, mappedEnd);
    if (mapped > mappedForced) {
      forceMemory(mappedForced, LogLayout.fragmentAt(mapped) + LogLayout.HEADER_BYTES);
      mappedForced = mapped;
    }
    boolean metaData = grown;
    grown = false;
    erased = false;
    file.force(metaData);
    forceName();
    hasBeenForced = true;
  }

  /** Makes the file's name durable, unless it already is. Any thread may call this. */
  void forceName() {
    if (!isNameDurable) {
      directory.force();
      isNameDurable = true;
    }
  }

  private void forceMemory(long from, long to) {
    try {
      windows.force(from, to);
    } catch (UncheckedIOException e) {
      throw new StorageException("cannot fsync " + file.path(), e);
    }
  }

  /** Returns the mapped memory, for reuse with the file. */
  MappedWindows windows() {
    return windows;
  }

  /**
   * Gives back the disk space after an offset. Otherwise a mapped file would keep it until a
   * garbage collection, even if the file is deleted. No thread may write to the segment any more.
   */
  void shrink(long size) {
    try {
      if (closed) {
        try (UninterruptibleChannel reopened =
            UninterruptibleChannel.openToWrite(directory.log(number))) {
          reopened.truncate(size);
        }
      } else {
        file.truncate(size);
      }
    } catch (StorageException e) {
      // A failed truncation only wastes disk space.
    }
  }

  /** Closes the file without syncing it. Idempotent. */
  @Override
  public void close() {
    if (!closed) {
      closed = true;
      file.close();
    }
  }
}
