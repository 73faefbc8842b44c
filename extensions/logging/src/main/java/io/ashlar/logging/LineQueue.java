package io.ashlar.logging;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A FIFO queue of lines that is bounded in bytes. If it is full, a line evicts the oldest lines of
 * lower severities, the lowest first. Thread-safe; the monitor is never held during I/O.
 */
final class LineQueue {
  private record Entry(long number, Line line, long bytes) {}

  private final long maxBytes;
  private final Consumer<Severity> onLoss;
  private final Map<Severity, Deque<Entry>> entries = new EnumMap<>(Severity.class);
  private long bytes;
  private long added;
  private boolean isClosed;
  private boolean isWriting;

  LineQueue(long maxBytes, Consumer<Severity> onLoss) {
    this.maxBytes = maxBytes;
    this.onLoss = onLoss;
    for (Severity severity : Severity.values()) {
      entries.put(severity, new ArrayDeque<>());
    }
  }

  synchronized void add(Line line) {
    // An error with a huge exception must fit, too.
    long size = Math.min(line.bytes(), maxBytes / 4);
    entries.forEach((severity, queue) -> {
      while (bytes + size > maxBytes
          && severity.compareTo(line.severity()) < 0
          && !queue.isEmpty()) {
        bytes -= queue.remove().bytes;
        onLoss.accept(severity);
      }
    });
    Deque<Entry> own = entries.get(line.severity());
    if (own == null || isClosed || bytes + size > maxBytes) {
      onLoss.accept(line.severity());
      return;
    }
    own.add(new Entry(added++, line, size));
    bytes += size;
    notifyAll();
  }

  /** Waits for the oldest line. Returns null once the queue is closed and empty. */
  synchronized @Nullable Line take() throws InterruptedException {
    isWriting = false;
    notifyAll();
    while (bytes == 0 && !isClosed) {
      wait();
    }
    Deque<Entry> oldest = null;
    for (Deque<Entry> queue : entries.values()) {
      if (!queue.isEmpty()
          && (oldest == null || queue.element().number < oldest.element().number)) {
        oldest = queue;
      }
    }
    if (oldest == null) {
      return null;
    }
    Entry entry = oldest.remove();
    bytes -= entry.bytes;
    isWriting = true;
    return entry.line;
  }

  /**
   * Waits until the writer has finished all lines, and returns whether it has. An interrupt does
   * not end the wait, because threads that a shutdown interrupts often log their last lines.
   */
  synchronized boolean awaitWritten(long millis) {
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    boolean isInterrupted = false;
    while ((bytes > 0 || isWriting) && end - System.nanoTime() > 0) {
      try {
        TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
      } catch (InterruptedException e) {
        isInterrupted = true;
      }
    }
    if (isInterrupted) {
      Thread.currentThread().interrupt();
    }
    return bytes == 0 && !isWriting;
  }

  synchronized long bytes() {
    return bytes;
  }

  /** Rejects further lines. */
  synchronized void close() {
    isClosed = true;
    notifyAll();
  }

  /** Drops all lines. */
  synchronized void clear() {
    entries.forEach((severity, queue) -> {
      queue.forEach(entry -> onLoss.accept(severity));
      queue.clear();
    });
    bytes = 0;
  }
}
