package io.ashlar.benchmarks.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.cache.Cache;
import io.ashlar.cache.redis.CacheCodec;
import io.ashlar.cache.redis.RedisStore;
import io.ashlar.cache.redis.TieredCache;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Ashlar's {@code TieredCache}, with one Redis key for each entry. */
final class AshlarMap implements TwoLevelMap {
  private final TieredCache<String, String> cache;

  AshlarMap(String uri, int localEntries) {
    // The timeout only keeps the pipelined filling from failing on a slow machine.
    RedisStore store =
        RedisStore.builder(uri).prefix("map:").timeout(Duration.ofMinutes(1)).connect();
    cache = TieredCache.of(Cache.builder().maximumSize(localEntries), store, new Strings());
  }

  @Override
  public @Nullable String get(String key) {
    return cache.get(key);
  }

  @Override
  public void putAll(Map<String, String> entries) {
    CompletableFuture.allOf(
            entries.entrySet().stream()
                .map(entry -> cache.putAsync(entry.getKey(), entry.getValue()))
                .toArray(CompletableFuture<?>[]::new))
        .join();
  }

  @Override
  public void clear() {
    cache.invalidateAll();
  }

  @Override
  public void close() {
    cache.close();
  }

  private static final class Strings implements CacheCodec<String, String> {
    @Override
    public byte[] encodeKey(String key) {
      return key.getBytes(UTF_8);
    }

    @Override
    public String decodeKey(byte[] bytes) {
      return new String(bytes, UTF_8);
    }

    @Override
    public byte[] encodeValue(String value) {
      return encodeKey(value);
    }

    @Override
    public String decodeValue(byte[] bytes) {
      return decodeKey(bytes);
    }
  }
}
