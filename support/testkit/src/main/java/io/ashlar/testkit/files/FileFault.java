package io.ashlar.testkit.files;

import java.time.Duration;
import java.util.Objects;

/**
 * An immutable fault that can be injected into a file operation. See {@link
 * CrashFileSystem#inject}.
 *
 * <p>If several faults apply to one operation, their delays add up, the smallest transfer limit
 * wins, and the first error is thrown.
 */
public final class FileFault {
  static final String OUT_OF_MEMORY = "Java heap space (injected)";

  final String reason;
  final long delayNanos;
  final int transferLimit;
  final long flippedBit;
  final boolean interrupts;

  private FileFault(
      String reason, long delayNanos, int transferLimit, long flippedBit, boolean interrupts) {
    this.reason = reason;
    this.delayNanos = delayNanos;
    this.transferLimit = transferLimit;
    this.flippedBit = flippedBit;
    this.interrupts = interrupts;
  }

  /**
   * {@return an I/O error (EIO), which makes the operation throw an {@link java.io.IOException}
   * without taking effect} If a {@code force} fails this way, the writes and directory changes that
   * it should have made durable never reach the disk. Reads still return them and the next {@code
   * force} succeeds, but they are gone after a power loss. A truncation is the exception: the next
   * {@code force} makes it durable.
   */
  public static FileFault ioError() {
    return new FileFault("Input/output error", 0, Integer.MAX_VALUE, -1, false);
  }

  /**
   * {@return a disk-full error (ENOSPC), which otherwise behaves like {@link #ioError()}} A real
   * disk usually accepts part of the write first. To simulate that, inject {@link #shortTransfer}
   * into the preceding write.
   */
  public static FileFault noSpace() {
    return new FileFault("No space left on device", 0, Integer.MAX_VALUE, -1, false);
  }

  /**
   * {@return an {@link OutOfMemoryError}, which bypasses {@code catch (Exception e)}} A write takes
   * effect before the error is thrown, as if the caller's next allocation had failed. Any other
   * operation does nothing.
   */
  public static FileFault outOfMemory() {
    return new FileFault(OUT_OF_MEMORY, 0, Integer.MAX_VALUE, -1, false);
  }

  /**
   * {@return EMFILE: a file cannot be opened or created, because the process has too many open
   * files} Real file systems report it only for {@link OperationKind#OPEN}, {@link
   * OperationKind#CREATE} and {@link OperationKind#LIST}.
   */
  public static FileFault tooManyOpenFiles() {
    return new FileFault("Too many open files", 0, Integer.MAX_VALUE, -1, false);
  }

  /**
   * {@return a sharing violation, with which Windows refuses to rename or delete a file that
   * another program has open}
   */
  public static FileFault sharingViolation() {
    return new FileFault("used by another process", 0, Integer.MAX_VALUE, -1, false);
  }

  /**
   * {@return a read or write of fewer bytes than requested}
   *
   * @param bytes the maximum number of bytes to transfer, at least 1
   */
  public static FileFault shortTransfer(int bytes) {
    if (bytes < 1) {
      throw new IllegalArgumentException("bytes=" + bytes + ", must be >= 1");
    }
    return new FileFault("", 0, bytes, -1, false);
  }

  /**
   * {@return a read with one wrong bit; the file itself stays as it is}
   *
   * @param bit the index of the bit to flip, at least 0, modulo the number of bits read
   */
  public static FileFault bitFlip(long bit) {
    if (bit < 0) {
      throw new IllegalArgumentException("bit=" + bit + ", must be >= 0");
    }
    return new FileFault("", 0, Integer.MAX_VALUE, bit, false);
  }

  /**
   * {@return a delay, such as a slow {@code force}} The file system's sleeper waits (see {@link
   * CrashFileSystem.Builder#sleeper}); other threads continue meanwhile.
   *
   * @param duration how long, at least 0
   */
  public static FileFault delay(Duration duration) {
    if (Objects.requireNonNull(duration, "duration").isNegative()) {
      throw new IllegalArgumentException("duration=" + duration + ", must not be negative");
    }
    return new FileFault("", duration.toNanos(), Integer.MAX_VALUE, -1, false);
  }

  /**
   * {@return an interrupt of the calling thread in the middle of the operation} As the contract of
   * {@link java.nio.channels.InterruptibleChannel} requires, the channel is closed, the thread's
   * interrupt status set, and {@link java.nio.channels.ClosedByInterruptException} thrown. An
   * operation without a channel only sets the status.
   */
  public static FileFault interrupt() {
    return new FileFault("", 0, Integer.MAX_VALUE, -1, true);
  }

  /** Returns a short description of the fault. */
  @Override
  public String toString() {
    if (!reason.isEmpty()) {
      return reason;
    } else if (interrupts) {
      return "interrupt";
    } else if (flippedBit >= 0) {
      return "bit " + flippedBit + " flipped";
    } else if (transferLimit < Integer.MAX_VALUE) {
      return "at most " + transferLimit + " bytes transferred";
    }
    return "delay of " + Duration.ofNanos(delayNanos);
  }
}
