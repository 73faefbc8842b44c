package io.ashlar.benchmarks.suites.cache;

import io.ashlar.cache.Cache;
import io.ashlar.cache.SnapshotCodec;
import io.ashlar.cache.tier.RedisStore;
import io.ashlar.cache.tier.TieredCache;
import io.ashlar.testkit.redis.RedisServer;
import io.lettuce.core.RedisClient;
import io.lettuce.core.api.sync.RedisCommands;
import io.lettuce.core.codec.ByteArrayCodec;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Values in a Redis server on this machine, with and without copies in this process. */
public final class RedisCaches {
  /** A fork is slow while it compiles, and must not lose its connection because of that. */
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  private RedisCaches() {}

  /** Keeps copies, which are dropped when the value changes. */
  public static final class TwoLevels implements CacheSubject {
    private @Nullable TieredCache<Long, Long> cache;
    private Function<Long, Long> loader = Function.identity();

    @Override
    public void open(int capacity, Function<Long, Long> newLoader) {
      loader = newLoader;
      cache =
          TieredCache.of(
              Cache.builder().maximumSize(capacity),
              RedisStore.builder(RedisServer.start().uri()).timeout(PATIENCE).connect(),
              new Numbers());
    }

    private TieredCache<Long, Long> opened() {
      return Objects.requireNonNull(cache);
    }

    @Override
    public @Nullable Long get(Long key) {
      return opened().get(key);
    }

    @Override
    public Long getOrLoad(Long key) {
      return Objects.requireNonNull(opened().get(key, loader::apply));
    }

    @Override
    public void put(Long key, Long value) {
      opened().put(key, value);
    }

    @Override
    public Object cache() {
      return opened();
    }
  }

  /** Asks Redis for each value. */
  public static final class Asked implements CacheSubject {
    private @Nullable RedisCommands<byte[], byte[]> redis;
    private Function<Long, Long> loader = Function.identity();

    @Override
    public void open(int capacity, Function<Long, Long> newLoader) {
      loader = newLoader;
      redis = RedisClient.create(RedisServer.start().uri()).connect(ByteArrayCodec.INSTANCE).sync();
    }

    private RedisCommands<byte[], byte[]> opened() {
      return Objects.requireNonNull(redis);
    }

    @Override
    public @Nullable Long get(Long key) {
      byte[] value = opened().get(Numbers.bytes(key));
      return value == null ? null : Numbers.number(value);
    }

    @Override
    public Long getOrLoad(Long key) {
      Long value = get(key);
      if (value == null) {
        value = loader.apply(key);
        put(key, value);
      }
      return value;
    }

    @Override
    public void put(Long key, Long value) {
      opened().set(Numbers.bytes(key), Numbers.bytes(value));
    }

    @Override
    public Object cache() {
      return opened();
    }
  }

  /** Encodes numbers as eight bytes. */
  private static final class Numbers implements SnapshotCodec<Long, Long> {
    static byte[] bytes(long number) {
      return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }

    static long number(byte[] bytes) {
      return ByteBuffer.wrap(bytes).getLong();
    }

    @Override
    public byte[] encodeKey(Long key) {
      return bytes(key);
    }

    @Override
    public Long decodeKey(byte[] bytes) {
      return number(bytes);
    }

    @Override
    public byte[] encodeValue(Long value) {
      return bytes(value);
    }

    @Override
    public Long decodeValue(byte[] bytes) {
      return number(bytes);
    }
  }
}
