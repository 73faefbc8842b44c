package io.ashlar.testkit.process;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * A daemon thread that reads a stream to its end and keeps its whole lines. Text after the last
 * line break is not a line: a child that is killed may have written half of one.
 */
final class LineCollector {
  /** A wait with a timeout, which returns whether its condition has been met. */
  interface Wait {
    boolean await() throws InterruptedException;
  }

  private final InputStream stream;
  private final LongSupplier ticker;
  private final int maxLines;
  private final Thread thread;

  /** Its monitor also notifies waiting threads of each change. */
  @GuardedBy("lines")
  private final List<String> lines = new ArrayList<>();

  @GuardedBy("lines")
  private boolean ended;

  /**
   * Starts to read.
   *
   * @param stream what to read, in UTF-8
   * @param name of the thread
   * @param maxLines how many lines to keep; the oldest half is dropped when there are more
   * @param ticker the monotonic time in nanoseconds
   */
  LineCollector(InputStream stream, String name, int maxLines, LongSupplier ticker) {
    this.ticker = ticker;
    this.stream = stream;
    this.maxLines = maxLines;
    thread = new Thread(this::read, name);
    thread.setDaemon(true);
    thread.start();
  }

  private void read() {
    byte[] buffer = new byte[8192];
    ByteArrayOutputStream partial = new ByteArrayOutputStream();
    try (stream) {
      for (int count = stream.read(buffer); count >= 0; count = stream.read(buffer)) {
        split(buffer, count, partial);
      }
    } catch (IOException e) {
      // A killed process's pipe may break instead of ending. The complete lines are kept.
      partial.reset();
    } finally {
      synchronized (lines) {
        ended = true;
        lines.notifyAll();
      }
    }
  }

  private void split(byte[] buffer, int count, ByteArrayOutputStream partial) {
    int start = 0;
    for (int i = 0; i < count; i++) {
      if (buffer[i] == '\n') {
        partial.write(buffer, start, i - start);
        add(partial.toString(StandardCharsets.UTF_8));
        partial.reset();
        start = i + 1;
      }
    }
    partial.write(buffer, start, count - start);
  }

  private void add(String line) {
    synchronized (lines) {
      if (lines.size() == maxLines) {
        lines.subList(0, maxLines / 2).clear();
      }
      lines.add(line.endsWith("\r") ? line.substring(0, line.length() - 1) : line);
      lines.notifyAll();
    }
  }

  /** A copy of the whole lines so far. */
  List<String> lines() {
    synchronized (lines) {
      return List.copyOf(lines);
    }
  }

  /**
   * Waits for a number of lines. Each new line restarts the timeout.
   *
   * @return whether they came before the stream ended or fell silent
   */
  boolean awaitLines(int count, long idleTimeoutNanos) throws InterruptedException {
    synchronized (lines) {
      for (int next = lines.size() + 1; next <= count; next++) {
        if (!awaitLine(next, ticker.getAsLong() + idleTimeoutNanos)) {
          return false;
        }
      }
      return true;
    }
  }

  /** Retries another wait, and returns false once it has timed out without a new line. */
  boolean retryWhileLinesArrive(Wait wait) throws InterruptedException {
    int linesBefore;
    do {
      linesBefore = lines().size();
      if (wait.await()) {
        return true;
      }
    } while (lines().size() != linesBefore);
    return false;
  }

  private boolean awaitLine(int number, long deadlineNanos) throws InterruptedException {
    synchronized (lines) {
      while (lines.size() < number && !ended && waitOnce(deadlineNanos)) {}
      return lines.size() >= number;
    }
  }

  /**
   * Waits until the stream has ended.
   *
   * @return whether it did before the deadline
   */
  boolean awaitEnd(long deadlineNanos) throws InterruptedException {
    synchronized (lines) {
      while (!ended && waitOnce(deadlineNanos)) {}
      return ended;
    }
  }

  @GuardedBy("lines")
  private boolean waitOnce(long deadlineNanos) throws InterruptedException {
    long leftMillis = (deadlineNanos - ticker.getAsLong()) / 1_000_000;
    if (leftMillis <= 0) {
      return false;
    }
    lines.wait(leftMillis);
    return true;
  }
}
