package io.ashlar.benchmarks.harness.loop;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/**
 * Starts calls on a fixed schedule that does not depend on the responses. A latency counts from the
 * time at which the call was due, so a stall counts for each call that it delays. A closed loop
 * would record one slow call (coordinated omission).
 *
 * @param perSecond the rate of the schedule, above 0
 * @param pause waits for about the given nanoseconds: parks, or spins if a core is free
 */
public record OpenLoop(double perSecond, LongConsumer pause) {

  /** A call in the thread of the loop. */
  @FunctionalInterface
  public interface Call<X extends Exception> {
    /** Makes or starts the call that was due at the given {@link System#nanoTime}. */
    void make(long dueNanos) throws X;
  }

  /**
   * Makes calls, each as soon as it is due and the previous one has returned.
   *
   * @param continues gets the number of calls so far
   */
  public <X extends Exception> void run(LongPredicate continues, Call<X> call) throws X {
    double interval = 1e9 / perSecond;
    long begin = System.nanoTime();
    for (long count = 0; continues.test(count); count++) {
      long due = begin + (long) (count * interval);
      for (long left = due - System.nanoTime(); left > 0; left = due - System.nanoTime()) {
        pause.accept(left);
      }
      call.make(due);
    }
  }

  /**
   * Starts asynchronous calls, waits for all of them, and returns their latencies in nanoseconds.
   *
   * @param continues gets the number of calls so far
   * @throws java.util.concurrent.CompletionException if a call has failed
   */
  public Histogram latencies(LongPredicate continues, Supplier<CompletableFuture<?>> call) {
    Histogram latencies = new ConcurrentHistogram(3);
    CompletableFuture<Void> end = new CompletableFuture<>();
    AtomicLong open = new AtomicLong(1); // the calls and the schedule
    Runnable close =
        () -> {
          if (open.decrementAndGet() == 0) {
            end.complete(null);
          }
        };
    run(
        count -> !end.isDone() && continues.test(count),
        due -> {
          open.incrementAndGet();
          Object unused =
              call.get()
                  .whenComplete((result, failure) -> {
                    latencies.recordValue(System.nanoTime() - due);
                    if (failure != null) {
                      end.completeExceptionally(failure);
                    }
                    close.run();
                  });
        });
    close.run();
    end.join();
    return latencies;
  }
}
