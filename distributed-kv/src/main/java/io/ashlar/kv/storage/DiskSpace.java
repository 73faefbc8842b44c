package io.ashlar.kv.storage;

import io.ashlar.kv.memory.Watermark;
import io.ashlar.storage.log.file.RetryingFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which values a node's disk still has room for. Confined to the thread of its replica.
 *
 * <p>Values are rejected well before the disk is full, because everything else needs space too: a
 * deletion writes a tombstone, a linearizable read may write a value back, a start writes to the
 * metadata log, and a compaction copies data before it frees any. The reserve of the storage engine
 * cannot do this job, because to the engine all of these are puts.
 *
 * <p>Another program can take the free space. So a nearly full disk also holds a <i>reserve
 * file</i>, which is deleted when nothing else is left.
 */
public final class DiskSpace {
  private static final Logger LOG = LoggerFactory.getLogger(DiskSpace.class);
  private static final int MIB = 1 << 20;

  /** The most that is kept free for compactions: 16 of the engine's largest memtables. */
  static final long MAX_COMPACTION_BYTES = 512L * MIB;

  /** No value may take this space, which is left to tombstones and metadata. */
  private static final long MIN_FREE_BYTES = 2L * MIB;

  /** The minimum free space that new values must leave in addition to the space for compactions. */
  private static final long MIN_MARGIN_BYTES = 4L * MIB;

  private static final long RESERVE_BYTES = 8L * MIB;

  /** A disk with more free space than this needs no reserve file yet. */
  private static final long AMPLE_BYTES = 2_048L * MIB;

  private final Path reserve;
  private final LongSupplier usableBytes;
  private long freeBytes;
  private long dataBytes;
  private boolean hasReserve;

  /**
   * Measures the disk, and deletes the reserve file if the node needs its space to start.
   *
   * @param usableBytes returns the free space of the directory's disk
   */
  public DiskSpace(Path directory, LongSupplier usableBytes) {
    this.reserve = directory.resolve("kv-reserve");
    this.usableBytes = usableBytes;
    freeBytes = usableBytes.getAsLong();
    if (freeBytes < RESERVE_BYTES) {
      tryReleaseReserve();
    }
  }

  /**
   * Measures the disk again, and creates or deletes the reserve file.
   *
   * @param storedBytes the size of all keys and cells
   */
  void measure(long storedBytes) {
    dataBytes = storedBytes;
    freeBytes = usableBytes.getAsLong();
    if (freeBytes < MIN_FREE_BYTES) {
      tryReleaseReserve(RetryingFiles.Cleanup.withoutRetries()); // The next measurement retries.
    } else if (!hasReserve && freeBytes < AMPLE_BYTES) {
      maybeCreateReserve();
    }
  }

  private void maybeCreateReserve() {
    try {
      hasReserve = Files.exists(reserve) && Files.size(reserve) == RESERVE_BYTES;
      if (!hasReserve && !isFull()) {
        byte[] zeros = new byte[1 << 16];
        try (OutputStream out = Files.newOutputStream(reserve)) {
          for (long size = 0; size < RESERVE_BYTES; size += zeros.length) {
            out.write(zeros);
          }
        }
        hasReserve = true;
        freeBytes = usableBytes.getAsLong();
      }
    } catch (IOException e) {
      LOG.debug("cannot write {}; the next disk space check will retry", reserve, e);
    }
  }

  /** Deletes the reserve file, and returns whether that has freed any space. */
  boolean tryReleaseReserve() {
    return tryReleaseReserve(new RetryingFiles.Cleanup());
  }

  private boolean tryReleaseReserve(RetryingFiles.Cleanup cleanup) {
    try {
      hasReserve = false;
      boolean isDeleted = cleanup.delete(reserve);
      freeBytes = usableBytes.getAsLong();
      return isDeleted;
    } catch (IOException e) {
      LOG.debug("cannot delete {}; the next disk space check will retry", reserve, e);
      return false;
    }
  }

  /**
   * Returns whether {@code bytes} of values fit below the watermark, according to the last
   * measurement.
   */
  boolean fits(long bytes, Watermark watermark) {
    if (watermark == Watermark.RECOVERY) {
      return hasRoomFor(bytes);
    }
    long compaction = Math.min(dataBytes + bytes, MAX_COMPACTION_BYTES);
    long margin = MIN_MARGIN_BYTES + compaction / 4;
    long kept =
        switch (watermark) {
          case NEW_VALUE -> margin;
          case ADMITTED -> margin / 2;
          default -> 0;
        };
    return bytes
        <= freeBytes - MIN_FREE_BYTES - compaction - kept - (hasReserve ? 0 : RESERVE_BYTES);
  }

  /** Returns whether {@code bytes} can be written without using the space kept for tombstones. */
  boolean hasRoomFor(long bytes) {
    return bytes <= freeBytes - MIN_FREE_BYTES;
  }

  /** Returns whether new values of a typical size are rejected, or are about to be. */
  public boolean isFull() {
    return !fits(MIB, Watermark.NEW_VALUE);
  }
}
