package io.ashlar.benchmarks.suites.raft;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.HdrHistogram.Histogram;

/** Requests of which a number is always in flight: each answer starts the next one. */
final class Requests implements Cluster.Answer {
  private static final double NANOS_PER_SECOND = 1e9;

  private final Consumer<Cluster.Answer> request;
  private final AtomicInteger inFlight;
  private final long begin = System.nanoTime();
  private final long length;
  private final LongAdder answered = new LongAdder();
  private final CompletableFuture<Void> end = new CompletableFuture<>();

  private Requests(Consumer<Cluster.Answer> request, int inFlight, Duration length) {
    this.request = request;
    this.inFlight = new AtomicInteger(inFlight);
    this.length = length.toNanos();
  }

  /**
   * Makes requests for a while.
   *
   * @return how many were answered in a second
   */
  static double rate(Consumer<Cluster.Answer> request, int inFlight, Duration length) {
    Requests all = new Requests(request, inFlight, length);
    for (int i = 0; i < inFlight; i++) {
      request.accept(all);
    }
    all.end.join();
    return all.answered.sum() * NANOS_PER_SECOND / (System.nanoTime() - all.begin);
  }

  @Override
  public void counted(long value) {
    answered.increment();
    if (System.nanoTime() - begin < length) {
      request.accept(this);
    } else if (inFlight.decrementAndGet() == 0) {
      end.complete(null);
    }
  }

  @Override
  public void failed(String reason) {
    end.completeExceptionally(new AssertionError(reason));
  }

  /**
   * Makes one request after the other for a while.
   *
   * @return how many nanoseconds each has taken
   */
  static Histogram latencies(Consumer<Cluster.Answer> request, Duration length) {
    Histogram latencies = new Histogram(3);
    long[] started = {0}; // one request at a time, so that each answer sees it
    double unused =
        rate(
            answer -> {
              long now = System.nanoTime();
              if (started[0] != 0) {
                latencies.recordValue(now - started[0]);
              }
              started[0] = now;
              request.accept(answer);
            },
            1,
            length);
    latencies.recordValue(System.nanoTime() - started[0]); // the last, and perhaps the only one
    return latencies;
  }
}
