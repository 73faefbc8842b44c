package io.ashlar.benchmarks.suites.lsm;

import io.ashlar.benchmarks.harness.fork.Counting;
import io.ashlar.benchmarks.harness.fork.Schedule;
import io.ashlar.benchmarks.harness.fork.TemporaryFolder;
import io.ashlar.benchmarks.harness.loop.OpenLoop;
import io.ashlar.benchmarks.suites.lsm.StoreSubject.Settings;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/**
 * Measures the latency of puts in an {@link OpenLoop}.
 *
 * <p>Without a schedule, it puts as fast as possible and reports the rate.
 */
public final class PutLatency implements Counting {
  static final String P999 = "p99.9";
  static final String MEDIAN = "median";

  /** For about the first five seconds, JIT compilers use most of a core and slow down the puts. */
  private static final long WARM_UP = TimeUnit.SECONDS.toNanos(8);

  private static final long COUNTED = TimeUnit.SECONDS.toNanos(15);
  private static final double NANOS_PER_SECOND = 1e9;
  private static final double NANOS_PER_MICRO = 1e3;

  private final double rate;
  private final long warmUp;
  private final long counted;
  private final SplittableRandom random = new SplittableRandom(14);
  private final byte[] key = new byte[Entries.KEY_BYTES];

  /** Creates a count. The child calls it by name. */
  public PutLatency() {
    this(Schedule.rate(), WARM_UP, COUNTED);
  }

  PutLatency(double rate, long warmUp, long counted) {
    this.rate = rate;
    this.warmUp = warmUp;
    this.counted = counted;
  }

  @Override
  public Map<String, Double> count(String adapter) {
    try (TemporaryFolder folder = TemporaryFolder.create();
        StoreSubject store = StoreSubject.named(adapter)) {
      store.open(folder.path(), Settings.PLAIN);
      if (rate == 0) {
        highestRate(store, warmUp);
        return Map.of(Schedule.RATE, highestRate(store, counted));
      }
      latencies(store, warmUp);
      Histogram latencies = latencies(store, counted);
      return Map.of(
          P999,
          latencies.getValueAtPercentile(99.9) / NANOS_PER_MICRO,
          MEDIAN,
          latencies.getValueAtPercentile(50) / NANOS_PER_MICRO);
    }
  }

  private void put(StoreSubject store) {
    int number = random.nextInt(Entries.KEYS);
    store.put(Entries.key(number, key), Entries.value(number));
  }

  private double highestRate(StoreSubject store, long length) {
    long start = System.nanoTime();
    long puts = 0;
    long passed = 0;
    while (passed < length) {
      put(store);
      puts++;
      passed = System.nanoTime() - start;
    }
    return puts * NANOS_PER_SECOND / passed;
  }

  private Histogram latencies(StoreSubject store, long length) {
    Histogram latencies = new Histogram(3);
    double puts = length * rate / NANOS_PER_SECOND;
    new OpenLoop(rate, nanos -> Thread.onSpinWait())
        .run(
            count -> count < puts,
            due -> {
              put(store);
              latencies.recordValue(System.nanoTime() - due);
            });
    return latencies;
  }
}
