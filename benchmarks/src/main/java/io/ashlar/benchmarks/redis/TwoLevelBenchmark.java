package io.ashlar.benchmarks.redis;

import io.ashlar.benchmarks.remote.InstalledRedis;
import io.ashlar.testkit.redis.RedisServer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/** Reads 10,000 values of 100 bytes, which Redis holds and of which this process has copies. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 4, time = 2)
@Measurement(iterations = 5, time = 1)
@Fork(
    value = 3,
    jvmArgs = {"-Xms1g", "-Xmx1g"})
@SuppressWarnings("NullAway.Init") // JMH sets the parameters and calls the setup methods.
public class TwoLevelBenchmark {
  private static final List<String> KEYS =
      IntStream.range(0, 10_000).mapToObj(i -> "key" + i).toList();
  private static final Map<String, String> ENTRIES =
      KEYS.stream().collect(Collectors.toMap(key -> key, key -> "v".repeat(100)));

  @Param({"ashlar", "redisson"})
  public String library;

  private RedisServer redis;

  @Setup
  public void startRedis() {
    redis = InstalledRedis.start();
  }

  @TearDown
  public void stopRedis() {
    redis.close();
  }

  /** A map with a copy of every value. */
  @State(Scope.Benchmark)
  public static class AllCopies {
    TwoLevelMap map;

    @Setup
    public void fill(TwoLevelBenchmark benchmark) {
      map = TwoLevelMap.of(benchmark.library, benchmark.redis.uri(), 2 * KEYS.size());
      map.putAll(ENTRIES);
      KEYS.forEach(map::get);
    }

    @TearDown
    public void close() {
      map.close();
    }
  }

  /** A map with capacity for so few copies that 999 of 1,000 reads go to Redis. */
  @State(Scope.Benchmark)
  public static class FewCopies {
    TwoLevelMap map;

    @Setup
    public void fill(TwoLevelBenchmark benchmark) {
      map = TwoLevelMap.of(benchmark.library, benchmark.redis.uri(), KEYS.size() / 1_000);
      map.putAll(ENTRIES);
    }

    @TearDown
    public void close() {
      map.close();
    }
  }

  /** Fills the map again before each call. */
  @State(Scope.Benchmark)
  public static class Refilled {
    @Setup(Level.Invocation)
    public void refill(FewCopies few) {
      few.map.putAll(ENTRIES);
    }
  }

  @Benchmark
  public @Nullable String localHit(AllCopies all) {
    return all.map.get(anyKey());
  }

  @Benchmark
  @OutputTimeUnit(TimeUnit.MICROSECONDS)
  public @Nullable String remoteHit(FewCopies few) {
    return few.map.get(anyKey());
  }

  @Benchmark
  @OutputTimeUnit(TimeUnit.MILLISECONDS)
  public void clear(FewCopies few, Refilled refilled) {
    few.map.clear();
  }

  private static String anyKey() {
    return KEYS.get(ThreadLocalRandom.current().nextInt(KEYS.size()));
  }
}
