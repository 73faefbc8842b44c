package io.ashlar.benchmarks.harness.load.generator;

import java.util.function.IntConsumer;
import java.util.function.LongSupplier;

/**
 * An open-loop load: requests start on a schedule that does not depend on the responses.
 *
 * <p><b>Why not a closed loop?</b> In a closed loop, a slow server reduces its own load. While it
 * stalls for a second, the loop has one waiting request, where a thousand users would have sent
 * theirs. The histogram then contains one bad value instead of a thousand, because the measurement
 * is coordinated with the measured system (Tene 2013, "How not to measure latency"). At the same
 * load, the mean response times of closed and open systems differ by orders of magnitude
 * (Schroeder, Wierman, Harchol-Balter, NSDI 2006, "Open versus closed: a cautionary tale"). So here
 * each request has a fixed <em>intended</em> start time, and its latency is counted from then,
 * whenever it was sent.
 *
 * <p><b>Lines.</b> A line carries one request at a time, like a keep-alive connection or a stream.
 * If a request is due while every line is busy, it waits for the first free line. The server causes
 * this wait, so it is part of the latency. Because requests start in the order of the schedule, the
 * backlog needs no queue: it consists of all requests between the next one and now.
 *
 * <p><b>Lag.</b> If a line was free but the request was sent late, the generator was busy. This
 * <em>lag</em> is recorded separately. If it is large, the results describe the generator.
 *
 * <p>Not thread-safe: only the generator's thread uses it. Takes time {@code O(1)} per request.
 */
final class OpenLoop {
  private final LoadStage stage;
  private final LongSupplier offsets;
  private final LongSupplier nanoTime;
  private final IntConsumer send;
  private final LoadTally tally;
  private final long start;

  private final long[] intended;
  private final long[] sent;
  private final boolean[] busy;
  private final long[] freeSince;

  /** Free lines in the order in which they became free: a ring with {@code lines} places. */
  private final int[] free;

  private int firstFree;
  private int freeCount;
  private long due;

  /**
   * Creates a load that begins now.
   *
   * @param nanoTime a monotonic clock
   * @param send sends one request on the given free line
   * @param tally records the results
   */
  OpenLoop(LoadStage stage, LongSupplier nanoTime, IntConsumer send, LoadTally tally) {
    this.stage = stage;
    this.nanoTime = nanoTime;
    this.send = send;
    this.tally = tally;
    offsets = stage.arrivals().offsets(stage.rate(), stage.seed());
    start = nanoTime.getAsLong();
    due = offsets.getAsLong();
    int lines = stage.lines();
    intended = new long[lines];
    sent = new long[lines];
    busy = new boolean[lines];
    freeSince = new long[lines];
    free = new int[lines];
    for (int line = 0; line < lines; line++) {
      free[line] = line;
    }
    freeCount = lines;
  }

  /**
   * Sends all due requests for which there is a free line.
   *
   * @return nanoseconds until the next request is due; 0 if one is already due and waits for a
   *     line; {@link Long#MAX_VALUE} after the last one
   */
  long sendDue() {
    while (due < stage.endNanos()) {
      long now = nanoTime.getAsLong() - start;
      if (now < due) {
        return due - now;
      }
      if (freeCount == 0) {
        return 0;
      }
      int line = takeFree();
      tally.lag(due, now - Math.max(due, freeSince[line]));
      intended[line] = due;
      sent[line] = now;
      busy[line] = true;
      due = offsets.getAsLong();
      send.accept(line);
    }
    return Long.MAX_VALUE;
  }

  /** Records the response on a line, which is free again. */
  void completed(int line, boolean ok) {
    if (!busy[line]) {
      throw new IllegalStateException("line=" + line + " got a response without a request");
    }
    long now = nanoTime.getAsLong() - start;
    busy[line] = false;
    freeSince[line] = now;
    free[(firstFree + freeCount++) % free.length] = line;
    tally.completed(intended[line], sent[line], now, ok);
  }

  /** Returns whether every request has been sent and completed. */
  boolean isDone() {
    return due >= stage.endNanos() && freeCount == free.length;
  }

  /**
   * Gives up all unanswered requests. Each counts as an error whose latency is the time it has
   * waited so far. Otherwise, the slowest requests would be missing from the results.
   */
  void abandon() {
    long now = nanoTime.getAsLong() - start;
    for (int line = 0; line < busy.length; line++) {
      if (busy[line]) {
        tally.unanswered(intended[line], now);
      }
    }
    while (due < stage.endNanos()) {
      tally.unanswered(due, now);
      due = offsets.getAsLong();
    }
  }

  private int takeFree() {
    int line = free[firstFree];
    firstFree = (firstFree + 1) % free.length;
    freeCount--;
    return line;
  }
}
