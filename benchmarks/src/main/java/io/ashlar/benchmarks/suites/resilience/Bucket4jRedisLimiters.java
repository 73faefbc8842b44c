package io.ashlar.benchmarks.suites.resilience;

import io.ashlar.testkit.redis.RedisServer;
import io.github.bucket4j.BucketConfiguration;
import io.github.bucket4j.distributed.BucketProxy;
import io.github.bucket4j.distributed.ExpirationAfterWriteStrategy;
import io.github.bucket4j.distributed.proxy.RemoteBucketBuilder;
import io.github.bucket4j.distributed.proxy.optimization.Optimizations;
import io.github.bucket4j.redis.lettuce.Bucket4jLettuce;
import io.lettuce.core.RedisClient;
import io.lettuce.core.codec.ByteArrayCodec;
import io.lettuce.core.codec.RedisCodec;
import io.lettuce.core.codec.StringCodec;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

/**
 * Bucket4j in a Redis server on this machine with compare-and-swap: one key, one connection for all
 * threads, and a time to live, as in our limiter.
 */
public final class Bucket4jRedisLimiters {
  private static final String KEY = "hot";

  private Bucket4jRedisLimiters() {}

  private static BooleanSupplier plenty(UnaryOperator<RemoteBucketBuilder<String>> options) {
    return bucket(Settings.PERMITS_PER_SECOND, Duration.ofSeconds(1), options);
  }

  private static BooleanSupplier scarce(UnaryOperator<RemoteBucketBuilder<String>> options) {
    return bucket(1, Duration.ofHours(1), options);
  }

  private static BooleanSupplier bucket(
      long permits, Duration period, UnaryOperator<RemoteBucketBuilder<String>> options) {
    BucketConfiguration limit =
        BucketConfiguration.builder()
            .addLimit(bandwidth -> bandwidth.capacity(permits).refillGreedy(permits, period))
            .build();
    RemoteBucketBuilder<String> builder =
        Bucket4jLettuce.casBasedBuilder(
                RedisClient.create(RedisServer.start().uri())
                    .connect(RedisCodec.of(StringCodec.UTF8, ByteArrayCodec.INSTANCE)))
            .expirationAfterWrite(
                ExpirationAfterWriteStrategy.basedOnTimeForRefillingBucketUpToMax(
                    Duration.ofSeconds(10)))
            .build()
            .builder();
    BucketProxy bucket = options.apply(builder).build(KEY, () -> limit);
    return () -> bucket.tryConsume(1);
  }

  /** Each permit separately, the default. */
  public static final class Single implements Limiter {
    @Override
    public BooleanSupplier plenty() {
      return Bucket4jRedisLimiters.plenty(builder -> builder);
    }

    @Override
    public BooleanSupplier scarce() {
      return Bucket4jRedisLimiters.scarce(builder -> builder);
    }
  }

  /** Combines simultaneous requests of several threads into one call to Redis. */
  public static final class Batched implements Limiter {
    @Override
    public BooleanSupplier plenty() {
      return Bucket4jRedisLimiters.plenty(
          builder -> builder.withOptimization(Optimizations.batching()));
    }

    @Override
    public BooleanSupplier scarce() {
      return Bucket4jRedisLimiters.scarce(
          builder -> builder.withOptimization(Optimizations.batching()));
    }
  }
}
