package io.ashlar.storage.log;

/**
 * Configures how a {@link WriteAheadLog} writes its segment files. Start with {@link #synced} or
 * {@link #buffered}.
 *
 * @param mapped whether to write through mapped memory. An append then takes a twentieth of the
 *     time of a system call, but the next fsync is slow. Choose it if most records need to survive
 *     only a kill of the process. A segment switches to system calls when it is fsynced for the
 *     first time. Ignored on Windows
 * @param stepBytes the number of bytes by which a full segment grows, from 512 bytes to 1 GiB. The
 *     new space is filled with zeros in advance, so that most fsyncs do not have to update the file
 *     size
 * @param spares the maximum number of obsolete segments kept for reuse, at least 0
 * @param segmentBytes the size at which the log rolls to the next segment, from 512 bytes to 2 GiB,
 *     or {@link #NO_ROLLING}. A larger record gets a segment of its own
 */
public record LogOptions(boolean mapped, int stepBytes, int spares, long segmentBytes) {
  /** The segment size of a log that rolls only on request, or after a failed append. */
  public static final long NO_ROLLING = Long.MAX_VALUE;

  private static final long DEFAULT_SEGMENT = 64 << 20;
  private static final long MAX_SEGMENT = 1L << 31;
  private static final int SMALLEST_STEP = 512;
  private static final int LARGEST_STEP = 1 << 30;

  /**
   * Checks the options.
   *
   * @param mapped whether to write through mapped memory
   * @param stepBytes the number of bytes by which a full segment grows, from 512 bytes to 1 GiB
   * @param spares the maximum number of obsolete segments kept for reuse, at least 0
   * @param segmentBytes the size at which the log rolls, or {@link #NO_ROLLING}
   * @throws IllegalArgumentException if a number is out of range
   */
  public LogOptions {
    if (stepBytes < SMALLEST_STEP || stepBytes > LARGEST_STEP) {
      throw new IllegalArgumentException(
          "stepBytes=" + stepBytes + ", must be from " + SMALLEST_STEP + " to " + LARGEST_STEP);
    }
    if (spares < 0) {
      throw new IllegalArgumentException("spares=" + spares + ", must be >= 0");
    }
    if (segmentBytes < SMALLEST_STEP
        || (segmentBytes > MAX_SEGMENT && segmentBytes != NO_ROLLING)) {
      throw new IllegalArgumentException(
          "segmentBytes="
              + segmentBytes
              + ", must be from "
              + SMALLEST_STEP
              + " to "
              + MAX_SEGMENT);
    }
  }

  /**
   * Creates options for a log that starts a new segment only when {@link WriteAheadLog#roll} is
   * called, or after a failed append.
   *
   * @param mapped whether to write through mapped memory
   * @param stepBytes the number of bytes by which a full segment grows, from 512 bytes to 1 GiB
   * @param spares the maximum number of obsolete segments kept for reuse, at least 0
   * @throws IllegalArgumentException if a number is out of range
   */
  public LogOptions(boolean mapped, int stepBytes, int spares) {
    this(mapped, stepBytes, spares, NO_ROLLING);
  }

  /**
   * {@return a copy of these options with the given segment size} If {@link #stepBytes()} is larger
   * than that size, it is reduced to match.
   *
   * @param bytes from 512 bytes to 2 GiB, or {@link #NO_ROLLING}
   * @throws IllegalArgumentException if the size is out of range
   */
  public LogOptions withSegmentBytes(long bytes) {
    int step = (int) Math.max(SMALLEST_STEP, Math.min(stepBytes, bytes));
    return new LogOptions(mapped, step, spares, bytes);
  }

  /**
   * Returns the options for records that must survive a kill of the process.
   *
   * @return mapped memory, steps of 1 MiB, 4 spares, segments of 64 MiB
   */
  public static LogOptions buffered() {
    return new LogOptions(true, 1 << 20, 4, DEFAULT_SEGMENT);
  }

  /**
   * Returns the options for records that must survive a power loss.
   *
   * @return system calls, steps of 1 MiB, 4 spares, segments of 64 MiB
   */
  public static LogOptions synced() {
    return new LogOptions(false, 1 << 20, 4, DEFAULT_SEGMENT);
  }
}
