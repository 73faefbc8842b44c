package io.ashlar.benchmarks.cache;

import java.util.Map;
import java.util.concurrent.TimeUnit;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.Caching;
import javax.cache.configuration.MutableConfiguration;
import org.cache2k.Cache2kBuilder;
import org.cache2k.jcache.ExtendedMutableConfiguration;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;
import org.openjdk.jmh.infra.ThreadParams;

/**
 * The same calls of JSR-107 on each provider. Entries are stored by reference, and never expire.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 4, time = 1)
@Measurement(iterations = 5, time = 400, timeUnit = TimeUnit.MILLISECONDS)
@Fork(
    value = 1,
    jvmArgs = {"-Xms1g", "-Xmx1g"})
@SuppressWarnings("NullAway.Init") // JMH sets the parameters and calls the setup methods.
public class Jsr107Benchmark {
  static final int KEYS = 10_000;

  private static final Map<String, String> PROVIDERS =
      Map.of(
          "ashlar-jcache", "io.ashlar.cache.jcache.AshlarCachingProvider",
          "caffeine-jcache", "com.github.benmanes.caffeine.jcache.spi.CaffeineCachingProvider",
          "cache2k-jcache", "org.cache2k.jcache.provider.JCacheProvider");

  @Param({"ashlar-jcache", "caffeine-jcache", "cache2k-jcache"})
  public String library;

  private CacheManager manager;
  private Cache<Long, Long> cache;

  /** The keys that one thread requests. */
  @State(Scope.Thread)
  public static class Requests {
    ZipfRequests keys;

    @Setup
    public void sample(ThreadParams thread) {
      keys = new ZipfRequests(KEYS, thread.getThreadIndex());
    }
  }

  @Setup
  public void fill() {
    manager = Caching.getCachingProvider(PROVIDERS.get(library)).getCacheManager();
    MutableConfiguration<Long, Long> configuration =
        library.equals("cache2k-jcache")
            ? Cache2kOptions.unbounded()
            : new MutableConfiguration<>();
    cache = manager.createCache("measured", configuration.setStoreByValue(false));
    for (Long key : ZipfRequests.boxes(KEYS)) {
      cache.put(key, key);
    }
  }

  @Benchmark
  public Long hit(Requests requests) {
    return cache.get(requests.keys.next());
  }

  /** Replaces a value, which keeps the entry's lifetime. */
  @Benchmark
  public void put(Requests requests) {
    Long key = requests.keys.next();
    cache.put(key, key);
  }

  /** Reads and replaces a value in an entry processor. */
  @Benchmark
  public Long invoke(Requests requests) {
    return cache.invoke(
        requests.keys.next(),
        (entry, _) -> {
          Long old = entry.getValue();
          entry.setValue(entry.getKey());
          return old;
        });
  }

  /** Returns the sum of all values. */
  @Benchmark
  @OperationsPerInvocation(KEYS)
  public long iterate() {
    long sum = 0;
    for (Cache.Entry<Long, Long> entry : cache) {
      sum += entry.getValue();
    }
    return sum;
  }

  @TearDown
  public void close() {
    manager.close();
  }

  /** cache2k would keep only a part of the entries. Only its own fork loads this class. */
  private static final class Cache2kOptions {
    static MutableConfiguration<Long, Long> unbounded() {
      return ExtendedMutableConfiguration.of(
          Cache2kBuilder.of(Long.class, Long.class).entryCapacity(Long.MAX_VALUE));
    }
  }
}
