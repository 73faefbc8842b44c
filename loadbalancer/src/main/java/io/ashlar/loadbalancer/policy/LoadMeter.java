package io.ashlar.loadbalancer.policy;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/**
 * Measures the load of a server: its running calls, and the expected latency of the next one. A
 * server responds to a {@link LoadProbe} with it.
 *
 * <pre>{@code
 * int before = meter.begin();
 * long start = System.nanoTime();
 * respond(request);
 * meter.end(before, System.nanoTime() - start);
 * }</pre>
 *
 * <p>It stores the mean latency per in-flight call, so that a report applies to the current number
 * of calls. The value decays without new calls. Otherwise a server that was slow, and therefore
 * gets no calls, would report a high latency indefinitely.
 *
 * <p>Thread-safe, without locks. Two calls that end at the same time may count as one.
 */
public final class LoadMeter {
  /** The weight of the newest call in the moving average. */
  private static final double SAMPLE_WEIGHT = 0.125;

  /** The time without calls after which a third of the value remains. */
  private static final double DECAY_NANOS = 5e8;

  private final LongSupplier clock;
  private final AtomicInteger inFlight = new AtomicInteger();

  /** The mean latency, divided by the number of running calls. Written by all calls that end. */
  private volatile double nanosPerCall;

  /** The end of the latest call. Written by all calls that end. */
  private volatile long lastEnd;

  /**
   * Creates a meter.
   *
   * @param clock returns monotonic nanoseconds from any origin, such as {@code System::nanoTime}
   */
  public LoadMeter(LongSupplier clock) {
    this.clock = clock;
    this.lastEnd = clock.getAsLong();
  }

  /**
   * Records the beginning of a call.
   *
   * @return the number of calls already in flight, for {@link #end}
   */
  public int begin() {
    return inFlight.getAndIncrement();
  }

  /**
   * Records the end of a call.
   *
   * @param before the result of {@link #begin} for this call
   * @param latencyNanos its duration, including the time in queues
   */
  public void end(int before, long latencyNanos) {
    inFlight.decrementAndGet();
    double sampleNanos = (double) latencyNanos / (before + 1);
    long now = clock.getAsLong();
    double retention = nanosPerCall == 0 ? 0 : (1 - SAMPLE_WEIGHT) * remaining(now);
    nanosPerCall = retention * nanosPerCall + (1 - retention) * sampleNanos;
    lastEnd = now;
  }

  /** Returns the remaining share of the value, from 1 to 0. */
  private double remaining(long now) {
    return Math.exp(-Math.max(now - lastEnd, 0) / DECAY_NANOS);
  }

  /**
   * Returns the current load.
   *
   * @return the running calls and the expected latency of a further one
   */
  public LoadReport report() {
    int running = inFlight.get();
    double latency = nanosPerCall * remaining(clock.getAsLong()) * (running + 1);
    return new LoadReport(running, (long) latency);
  }
}
