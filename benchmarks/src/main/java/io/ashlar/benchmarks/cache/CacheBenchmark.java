package io.ashlar.benchmarks.cache;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;
import org.openjdk.jmh.infra.ThreadParams;

/**
 * Requests to a cache that has a bound, a loader and {@code expireAfterWrite}. The loader returns
 * immediately, so only the overhead of the cache is measured. Add {@code -t 2} to measure
 * contention.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 400, timeUnit = TimeUnit.MILLISECONDS)
@Fork(
    value = 6,
    jvmArgs = {"-Xms1g", "-Xmx1g"})
@SuppressWarnings("NullAway.Init") // JMH sets the parameters and calls the setup methods.
public class CacheBenchmark {
  @Param({"ashlar", "caffeine", "cache2k"})
  public String library;

  /** A cache with capacity for 20,000 of 200,000 keys. About a third of the requests are misses. */
  @State(Scope.Benchmark)
  public static class SmallCache {
    static final int KEYS = 200_000;
    MeasuredCache cache;

    @Setup
    public void create(CacheBenchmark benchmark) {
      cache = MeasuredCache.of(benchmark.library, KEYS / 10, key -> key);
    }
  }

  /** A cache that holds all keys, and has capacity for twice as many. */
  @State(Scope.Benchmark)
  public static class FilledCache {
    @Param("10000")
    public int keys;

    @Param("DEFAULT")
    public Expiration expiration;

    MeasuredCache cache;
    Map<Long, Long> map;

    @Setup
    public void fill(CacheBenchmark benchmark) {
      cache = MeasuredCache.of(benchmark.library, 2 * keys, expiration, key -> key);
      map = cache.asMap();
      for (Long key : ZipfRequests.boxes(keys)) {
        cache.get(key);
      }
    }
  }

  /** One thread's requests to the small cache. */
  @State(Scope.Thread)
  public static class AnyKeys {
    ZipfRequests requests;

    @Setup
    public void sample(ThreadParams thread) {
      requests = new ZipfRequests(SmallCache.KEYS, thread.getThreadIndex());
    }
  }

  /** One thread's requests to the filled cache. */
  @State(Scope.Thread)
  public static class PresentKeys {
    ZipfRequests requests;

    @Setup
    public void sample(FilledCache filled, ThreadParams thread) {
      requests = new ZipfRequests(filled.keys, thread.getThreadIndex());
    }
  }

  /** One thread's batches of 100 distinct keys of the filled cache. */
  @State(Scope.Thread)
  public static class Batches {
    private static final int SIZE = 100;

    private List<Long> keys;
    private int from;

    @Setup
    public void shuffle(FilledCache filled, ThreadParams thread) {
      keys = new ArrayList<>(List.of(ZipfRequests.boxes(filled.keys)));
      Collections.shuffle(keys, new Random(thread.getThreadIndex()));
    }

    List<Long> next() {
      from = from + 2 * SIZE > keys.size() ? 0 : from + SIZE;
      return keys.subList(from, from + SIZE);
    }
  }

  /** Returns the value, so that the compiler cannot remove the request as dead code. */
  @Benchmark
  public Long load(SmallCache small, AnyKeys keys) {
    return small.cache.get(keys.requests.next());
  }

  @Benchmark
  public Long hit(FilledCache filled, PresentKeys keys) {
    return filled.cache.get(keys.requests.next());
  }

  @Benchmark
  public Map<Long, Long> getAll(FilledCache filled, Batches batches) {
    return filled.cache.getAll(batches.next());
  }

  @Benchmark
  public @Nullable Long replace(FilledCache filled, PresentKeys keys) {
    Long key = keys.requests.next();
    return filled.map.replace(key, key);
  }
}
