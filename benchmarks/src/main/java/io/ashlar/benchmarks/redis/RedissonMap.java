package io.ashlar.benchmarks.redis;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.redisson.Redisson;
import org.redisson.api.RLocalCachedMap;
import org.redisson.api.RedissonClient;
import org.redisson.api.options.LocalCachedMapOptions;
import org.redisson.api.options.LocalCachedMapOptions.EvictionPolicy;
import org.redisson.api.options.LocalCachedMapOptions.ReconnectionStrategy;
import org.redisson.client.codec.StringCodec;
import org.redisson.config.Config;

/**
 * Redisson's local cached map, which is one Redis hash. It uses its own LRU cache, because only
 * that spares a local hit the encoding and hashing of its key, which cost more than Caffeine saves.
 * Like Ashlar, it drops its copies after a lost connection.
 */
final class RedissonMap implements TwoLevelMap {
  private final RedissonClient client;
  private final RLocalCachedMap<String, String> map;

  RedissonMap(String uri, int localEntries) {
    Config config = new Config();
    config.useSingleServer().setAddress(uri);
    client = Redisson.create(config);
    map =
        client.getLocalCachedMap(
            LocalCachedMapOptions.<String, String>name("map")
                .cacheSize(localEntries)
                .evictionPolicy(EvictionPolicy.LRU)
                .useObjectAsCacheKey(true)
                .reconnectionStrategy(ReconnectionStrategy.CLEAR)
                .codec(StringCodec.INSTANCE));
  }

  @Override
  public @Nullable String get(String key) {
    return map.get(key);
  }

  @Override
  public void putAll(Map<String, String> entries) {
    map.putAll(entries, /* batchSize= */ 1_000);
  }

  @Override
  public void clear() {
    map.clear();
  }

  @Override
  public void close() {
    client.shutdown();
  }
}
