package io.ashlar.benchmarks.cache;

import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures how long it takes many threads to each write one of four keys through {@code compute}.
 * The function takes a millisecond, as a write-through to a database would, so nearly all threads
 * wait. They are virtual threads.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.SingleShotTime)
@OutputTimeUnit(TimeUnit.MILLISECONDS)
@Warmup(iterations = 1)
@Measurement(iterations = 1)
@Fork(
    value = 1,
    jvmArgs = {"-Xms1g", "-Xmx1g"})
@SuppressWarnings("NullAway.Init") // JMH sets the parameters.
public class HotKeyWritersBenchmark {
  private static final int KEYS = 4;

  @Param({"ashlar", "caffeine"})
  public String library;

  @Param("1000")
  public int writers;

  /** Returns the number of writes to each key. */
  @Benchmark
  public Map<Long, Long> compute() throws InterruptedException {
    Map<Long, Long> counts = MeasuredCache.of(library, 100, key -> 0L).asMap();
    ThreadFactory threads = Thread.ofVirtual().factory();
    CountDownLatch finished = new CountDownLatch(writers);
    for (long i = 0; i < writers; i++) {
      long key = i % KEYS;
      threads
          .newThread(() -> {
            counts.compute(
                key,
                (same, count) -> {
                  waitForTheDatabase();
                  return count == null ? 1 : count + 1;
                });
            finished.countDown();
          })
          .start();
    }
    finished.await();
    return counts;
  }

  /**
   * Sleeps for a millisecond. It parks in a loop, because a single park could return early with a
   * permit that is left over from the wait for the key.
   */
  private static void waitForTheDatabase() {
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(1);
    for (long left = end - System.nanoTime(); left > 0; left = end - System.nanoTime()) {
      LockSupport.parkNanos(left);
    }
  }
}
