package io.ashlar.benchmarks.harness.load.generator;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Measures the CPU time of a server process and its children per request. A thread of its own reads
 * it from the operating system at the beginning and the end of the measuring time.
 *
 * <p>Linux counts the CPU time of a process in ticks of 10 ms, so the difference of two readings
 * has a resolution of 20 ms. Over five seconds at 10,000 requests per second, this is 0.4
 * microseconds per request. The value is reported with its resolution.
 */
final class CpuProbe extends Thread {
  private static final double RESOLUTION_NANOS = 2 * 10e6;

  private final List<ProcessHandle> processes;
  private final long fromNanoTime;
  private final long toNanoTime;
  private final LongSupplier responses;
  private volatile double nanosPerRequest = Double.NaN;
  private volatile double resolution = Double.NaN;

  /**
   * Creates a probe, not started yet.
   *
   * @param pid the server, or 0 for none
   * @param fromNanoTime {@link System#nanoTime} at the beginning of the measuring time
   * @param toNanoTime {@link System#nanoTime} at its end
   * @param responses returns the number of requests completed so far
   */
  CpuProbe(long pid, long fromNanoTime, long toNanoTime, LongSupplier responses) {
    super("cpu-probe");
    setDaemon(true);
    processes =
        ProcessHandle.of(pid).stream()
            .flatMap(server -> Stream.concat(Stream.of(server), server.descendants()))
            .toList();
    this.fromNanoTime = fromNanoTime;
    this.toNanoTime = toNanoTime;
    this.responses = responses;
  }

  @Override
  public void run() {
    waitUntil(fromNanoTime);
    long cpuBefore = cpuNanos();
    long responsesBefore = responses.getAsLong();
    waitUntil(toNanoTime);
    long cpu = cpuNanos() - cpuBefore;
    long completed = responses.getAsLong() - responsesBefore;
    if (cpuBefore >= 0 && cpu >= 0 && completed > 0) {
      nanosPerRequest = (double) cpu / completed;
      resolution = RESOLUTION_NANOS / completed;
    }
  }

  /** Returns the CPU time per request in nanoseconds, or NaN if the system does not provide it. */
  double nanosPerRequest() {
    return nanosPerRequest;
  }

  /** Returns the smallest meaningful difference of {@link #nanosPerRequest}. */
  double resolution() {
    return resolution;
  }

  private long cpuNanos() {
    long sum = processes.isEmpty() ? -1 : 0;
    for (ProcessHandle process : processes) {
      sum += process.info().totalCpuDuration().map(Duration::toNanos).orElse(0L);
    }
    return sum;
  }

  private static void waitUntil(long nanoTime) {
    for (long left = nanoTime - System.nanoTime();
        left > 0 && !Thread.currentThread().isInterrupted();
        left = nanoTime - System.nanoTime()) {
      LockSupport.parkNanos(left);
    }
  }
}
