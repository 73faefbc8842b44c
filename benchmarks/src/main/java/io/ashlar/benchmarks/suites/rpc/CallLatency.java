package io.ashlar.benchmarks.suites.rpc;

import io.ashlar.benchmarks.harness.fork.Counting;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The latency of calls that are made one after the other: quantiles of all calls within some
 * seconds, after a warm-up of fifteen.
 */
public final class CallLatency implements Counting {
  private static final int MAX_SAMPLES = 1 << 20;
  private static final double MICROSECOND = 1e3;

  private final long warmUpNanos;
  private final long measuringNanos;

  /** Called by name. */
  public CallLatency() {
    this(Duration.ofSeconds(15), Duration.ofSeconds(4));
  }

  CallLatency(Duration warmUp, Duration measuring) {
    this.warmUpNanos = warmUp.toNanos();
    this.measuringNanos = measuring.toNanos();
  }

  @Override
  public Map<String, Double> count(String adapter) {
    try (Calling calling = Calling.named(adapter)) {
      long[] samples = new long[MAX_SAMPLES];
      measure(calling, samples, warmUpNanos);
      int count = measure(calling, samples, measuringNanos);
      Arrays.sort(samples, 0, count);
      return Map.of(
          "p50",
          samples[count / 2] / MICROSECOND,
          "p99",
          samples[(int) (count * 99L / 100)] / MICROSECOND);
    }
  }

  private static int measure(Calling calling, long[] samples, long nanos) {
    Chain chain = new Chain(calling, samples, System.nanoTime() + nanos);
    chain.run();
    return chain.count;
  }

  /** A closed loop: each response starts the next call, without a thread hand-off. */
  private static final class Chain implements Consumer<byte[]> {
    private final Calling calling;
    private final long[] samples;
    private final long end;
    private final CompletableFuture<Void> done = new CompletableFuture<>();
    private long start;
    private int count;

    Chain(Calling calling, long[] samples, long end) {
      this.calling = calling;
      this.samples = samples;
      this.end = end;
    }

    void run() {
      start = System.nanoTime();
      calling.call(this);
      done.join();
    }

    @Override
    public void accept(byte[] answer) {
      long now = System.nanoTime();
      samples[count++ & MAX_SAMPLES - 1] = now - start;
      if (now - end >= 0) {
        count = Math.min(count, MAX_SAMPLES);
        done.complete(null);
      } else {
        start = now;
        calling.call(this);
      }
    }
  }
}
