package io.ashlar.benchmarks.harness.loop;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import org.HdrHistogram.Histogram;

/**
 * Keeps a number of asynchronous calls in flight: each response starts the next call, without a
 * thread hand-off. The loop allocates nothing per call.
 *
 * <p>The static methods return after the last response. They throw a {@code CompletionException} if
 * a call has failed, or if a response is still missing two minutes after the end.
 */
public final class ClosedLoop {
  private static final Duration DRAIN = Duration.ofMinutes(2);

  /** The calls of a loop. */
  @FunctionalInterface
  public interface Calls {
    /**
     * Returns the action that starts one call. Any thread may report its outcome to the loop. Calls
     * that always complete immediately would recurse.
     */
    Runnable bind(ClosedLoop loop);
  }

  private final BooleanSupplier continues;
  private final AtomicInteger inFlight = new AtomicInteger();
  private final LongAdder responses = new LongAdder();
  private final CompletableFuture<Void> end = new CompletableFuture<>();

  /** Set before the first call. */
  private Runnable call = () -> {};

  private ClosedLoop(BooleanSupplier continues) {
    this.continues = continues;
  }

  /** Makes a number of calls, which is at least {@code inFlight}. */
  public static void run(Calls calls, int inFlight, int count) {
    AtomicInteger left = new AtomicInteger(count - inFlight);
    new ClosedLoop(() -> left.getAndDecrement() > 0).start(calls, inFlight, Duration.ZERO);
  }

  /** Makes calls for a while, and returns the responses per second. */
  public static double rate(Calls calls, int inFlight, Duration length) {
    long begin = System.nanoTime();
    long nanos = length.toNanos();
    ClosedLoop loop = new ClosedLoop(() -> System.nanoTime() - begin < nanos);
    loop.start(calls, inFlight, length);
    return loop.responses.sum() * 1e9 / (System.nanoTime() - begin);
  }

  /** Makes one call after the other for a while, and returns their latencies in nanoseconds. */
  public static Histogram latencies(Calls calls, Duration length) {
    Histogram latencies = new Histogram(3);
    long[] started = {System.nanoTime()}; // passed on with the only call in flight
    long end = started[0] + length.toNanos();
    BooleanSupplier record =
        () -> {
          long now = System.nanoTime();
          latencies.recordValue(now - started[0]);
          started[0] = now;
          return now - end < 0;
        };
    new ClosedLoop(record).start(calls, 1, length);
    return latencies;
  }

  private void start(Calls calls, int count, Duration length) {
    call = calls.bind(this);
    inFlight.set(count);
    for (int i = 0; i < count; i++) {
      call.run();
    }
    end.orTimeout(length.plus(DRAIN).toNanos(), TimeUnit.NANOSECONDS).join();
  }

  /** Reports a correct response. */
  public void completed() {
    responses.increment();
    if (continues.getAsBoolean() && !end.isDone()) {
      call.run();
    } else if (inFlight.decrementAndGet() == 0) {
      end.complete(null);
    }
  }

  /** Reports a response, which is correct if it has the expected size. */
  public void completed(int size, int expected) {
    if (size == expected) {
      completed();
    } else {
      failed("a response has size " + size + " instead of " + expected);
    }
  }

  /** Reports a failure, which ends the loop. */
  public void failed(String reason) {
    end.completeExceptionally(new AssertionError(reason));
  }
}
