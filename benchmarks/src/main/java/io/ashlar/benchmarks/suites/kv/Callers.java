package io.ashlar.benchmarks.suites.kv;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * Callers that make a request when the one before has ended. The harness's closed loop does not fit
 * here, because a peer's local reads complete immediately and would make it recurse.
 */
final class Callers {
  private static final double NANOS_PER_SECOND = 1e9;
  private static final double NANOS_PER_MICRO = 1e3;

  private Callers() {}

  /** Makes requests for some time, of which some are always in flight; returns those a second. */
  static double rate(StoreNode node, Request request, int inFlight, long nanos) {
    long start = System.nanoTime();
    List<Lane> lanes = new ArrayList<>();
    for (int i = 0; i < inFlight; i++) {
      lanes.add(new Lane(node, request, start + nanos));
    }
    lanes.forEach(Lane::run);
    long count = lanes.stream().mapToLong(lane -> lane.count.join()).sum();
    return count * NANOS_PER_SECOND / (System.nanoTime() - start);
  }

  /**
   * Makes requests for some time in threads that wait for each response; returns those a second.
   */
  static double rateOfThreads(StoreNode node, Request request, int threads, long nanos) {
    ExecutorService callers = Executors.newFixedThreadPool(threads);
    try {
      long start = System.nanoTime();
      Supplier<Long> caller =
          () -> {
            long count = 0;
            while (System.nanoTime() - start < nanos) {
              request.make(node);
              count++;
            }
            return count;
          };
      List<CompletableFuture<Long>> counts =
          Stream.generate(() -> CompletableFuture.supplyAsync(caller, callers))
              .limit(threads)
              .toList();
      long count = counts.stream().mapToLong(CompletableFuture::join).sum();
      return count * NANOS_PER_SECOND / (System.nanoTime() - start);
    } finally {
      callers.shutdown();
    }
  }

  /** Makes one request after the other for some time; returns their median in microseconds. */
  static double median(Runnable request, long nanos) {
    Histogram latencies = new Histogram(3);
    long start = System.nanoTime();
    long before = start;
    while (before - start < nanos) {
      request.run();
      long now = System.nanoTime();
      latencies.recordValue(now - before);
      before = now;
    }
    return latencies.getValueAtPercentile(50) / NANOS_PER_MICRO;
  }

  /** Requests in flight one at a time. Belongs to the thread that has ended the last one. */
  private static final class Lane implements BiConsumer<Object, @Nullable Throwable> {
    private final StoreNode node;
    private final Request request;
    private final long end;
    private final CompletableFuture<Long> count = new CompletableFuture<>();
    private long ended;

    Lane(StoreNode node, Request request, long end) {
      this.node = node;
      this.request = request;
      this.end = end;
    }

    /** Makes requests in a loop as long as they end immediately, as local reads do. */
    void run() {
      try {
        while (System.nanoTime() - end < 0) {
          CompletableFuture<?> call = request.begin(node);
          if (!call.isDone()) {
            CompletableFuture<?> unused = call.whenComplete(this);
            return;
          }
          call.join();
          ended++;
        }
        count.complete(ended);
      } catch (RuntimeException e) {
        count.completeExceptionally(e);
      }
    }

    @Override
    public void accept(Object result, @Nullable Throwable failure) {
      if (failure != null) {
        count.completeExceptionally(failure);
      } else {
        ended++;
        run();
      }
    }
  }
}
