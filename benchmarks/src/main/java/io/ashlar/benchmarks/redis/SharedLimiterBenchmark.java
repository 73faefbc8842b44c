package io.ashlar.benchmarks.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.benchmarks.remote.InstalledRedis;
import io.ashlar.resilience.limiter.Limit;
import io.ashlar.resilience.limiter.Rate;
import io.ashlar.resilience.redis.RedisLimiter;
import io.ashlar.testkit.redis.RedisServer;
import io.github.bucket4j.Bucket;
import io.github.bucket4j.BucketConfiguration;
import io.github.bucket4j.distributed.proxy.optimization.Optimizations;
import io.github.bucket4j.redis.lettuce.Bucket4jLettuce;
import io.lettuce.core.RedisClient;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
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
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Takes permits from one token bucket in Redis, which never runs out. Both libraries use one
 * connection of Lettuce. Ashlar runs one script, and Bucket4j reads the bucket and then writes it
 * by compare-and-set. Its batching is on, which combines concurrent calls and keeps the limit
 * exact. Add {@code -t 16} to measure contention.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.Throughput)
@OutputTimeUnit(TimeUnit.SECONDS)
@Warmup(iterations = 4, time = 2)
@Measurement(iterations = 5, time = 1)
@Fork(
    value = 3,
    jvmArgs = {"-Xms1g", "-Xmx1g"})
@SuppressWarnings("NullAway.Init") // JMH sets the parameters and calls the setup methods.
public class SharedLimiterBenchmark {
  private static final long PERMITS_PER_SECOND = 1_000_000;

  @Param({"ashlar", "bucket4j"})
  public String library;

  private RedisServer redis;
  private RedisClient client;
  private BooleanSupplier bucket;

  @Setup
  public void start() {
    redis = InstalledRedis.start();
    client = RedisClient.create(redis.uri());
    bucket = bucketOf(library, client, PERMITS_PER_SECOND, Duration.ofSeconds(1));
  }

  @TearDown
  public void stop() {
    client.close();
    redis.close();
  }

  @Benchmark
  public boolean tryAcquire() {
    return bucket.getAsBoolean();
  }

  /** Returns a full bucket that holds the permits of one period. */
  static BooleanSupplier bucketOf(
      String library, RedisClient client, long permits, Duration period) {
    return switch (library) {
      case "ashlar" -> AshlarBucket.of(client, permits, period);
      case "bucket4j" -> Bucket4jBucket.of(client, permits, period);
      default -> throw new IllegalArgumentException("unknown library: " + library);
    };
  }

  private static final class AshlarBucket {
    static BooleanSupplier of(RedisClient client, long permits, Duration period) {
      Limit limit = Limit.tokenBucket(Rate.of(permits, period), permits);
      // After a shorter wait, a slow moment would be measured as fast local rejections.
      RedisLimiter limiter =
          RedisLimiter.builder(client.connect().async(), "api", limit)
              .rejectWhileUnavailable()
              .maxWait(Duration.ofSeconds(30))
              .build();
      return () -> limiter.tryAcquire("key");
    }
  }

  private static final class Bucket4jBucket {
    static BooleanSupplier of(RedisClient client, long permits, Duration period) {
      BucketConfiguration configuration =
          BucketConfiguration.builder()
              .addLimit(limit -> limit.capacity(permits).refillGreedy(permits, period))
              .build();
      Bucket bucket =
          Bucket4jLettuce.casBasedBuilder(client)
              .build()
              .builder()
              .withOptimization(Optimizations.batching())
              .build("key".getBytes(UTF_8), () -> configuration);
      return () -> bucket.tryConsume(1);
    }
  }
}
