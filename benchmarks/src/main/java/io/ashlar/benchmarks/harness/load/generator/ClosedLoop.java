package io.ashlar.benchmarks.harness.load.generator;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.atomic.LongAdder;

/**
 * A closed loop: each response starts the next request on its line, so every line always has one
 * request in flight. It finds the highest rate of a server and the CPU time that a request costs at
 * this rate. It records no latencies, because a slow server slows its own load down.
 *
 * <p>Not thread-safe.
 */
public final class ClosedLoop {
  private static final long WAIT_MILLIS = 1_000;
  private static final long DRAIN_NANOS = 5_000_000_000L;

  private final LoadClient client;
  private final LongAdder responses = new LongAdder();
  private int inFlight;
  private boolean isEnding;

  /**
   * The results of a closed loop.
   *
   * @param responses all responses, those of the warm-up included
   * @param rate responses per second
   * @param cpuNanosPerRequest CPU time of the server process per request; NaN if it is unknown
   */
  public record Result(long responses, double rate, double cpuNanosPerRequest) {}

  private ClosedLoop(LoadClient client) {
    this.client = client;
  }

  /**
   * Runs a closed loop and waits for its last responses.
   *
   * @param client open, with at least as many lines; not closed here
   * @param serverPid the process whose CPU time is measured; 0 for none
   * @param warmUp the time before the results count
   * @param measuring the time that counts
   * @throws IOException if a connection cannot be opened again, or a response is missing or wrong
   */
  public static Result run(
      LoadClient client, int lines, long serverPid, Duration warmUp, Duration measuring)
      throws IOException {
    return new ClosedLoop(client).run(lines, serverPid, warmUp.toNanos(), measuring.toNanos());
  }

  private Result run(int lines, long serverPid, long warmUpNanos, long measuringNanos)
      throws IOException {
    long from = System.nanoTime() + warmUpNanos;
    CpuProbe probe = new CpuProbe(serverPid, from, from + measuringNanos, responses::sum);
    probe.start();
    for (int line = 0; line < lines; line++) {
      inFlight++;
      client.send(line);
    }
    pollUntil(from);
    long start = System.nanoTime();
    long before = responses.sum();
    pollUntil(from + measuringNanos);
    // A stall may have taken the whole period.
    long giveUp = System.nanoTime() + DRAIN_NANOS;
    while (responses.sum() == before && System.nanoTime() - giveUp < 0) {
      client.poll(WAIT_MILLIS, this::onResponse);
    }
    double rate = (responses.sum() - before) * 1e9 / (System.nanoTime() - start);
    isEnding = true;
    pollUntil(System.nanoTime() + DRAIN_NANOS);
    if (inFlight > 0) {
      throw new IOException(inFlight + " requests got no response");
    }
    join(probe);
    return new Result(responses.sum(), rate, probe.nanosPerRequest());
  }

  private void pollUntil(long nanoTime) throws IOException {
    while (System.nanoTime() - nanoTime < 0 && inFlight > 0) {
      client.poll(WAIT_MILLIS, this::onResponse);
    }
  }

  private void onResponse(int line, boolean ok) {
    if (!ok) {
      throw new IllegalStateException(
          "a wrong response after " + responses.sum() + " correct ones");
    }
    responses.increment();
    if (isEnding) {
      inFlight--;
      return;
    }
    try {
      client.send(line);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void join(Thread probe) {
    try {
      probe.join();
    } catch (InterruptedException e) {
      probe.interrupt();
      Thread.currentThread().interrupt();
    }
  }
}
