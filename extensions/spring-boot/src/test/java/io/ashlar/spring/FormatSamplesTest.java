package io.ashlar.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.FormatSample;
import io.ashlar.conventions.RedisDump;
import io.ashlar.testkit.redis.RedisServer;
import java.io.IOException;
import java.io.Serializable;
import java.nio.file.Path;
import java.time.DayOfWeek;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.interceptor.SimpleKey;
import org.springframework.context.annotation.Configuration;

/** Reads data that an earlier build has written; see {@code docs/compatibility.md}. */
@Tag("server")
class FormatSamplesTest {
  record Item(String name, int count) implements Serializable {}

  /** An instance that spelled one of these differently would not evict the entries of another. */
  private static final List<Object> KEYS =
      List.of(
          "tea",
          "~tea",
          "half \ud83d",
          7L,
          DayOfWeek.MONDAY,
          new Date(1_000),
          new SimpleKey("a, b", null),
          new Item("a\\b", 1),
          Set.of("b", "a"),
          Map.of("a", Optional.of(1)),
          new int[] {1, 2});

  @Configuration(proxyBeanMethods = false)
  @EnableCaching
  static class Caching {}

  @TempDir Path directory;

  @Test
  void sharedCacheFindsEveryKindOfKeyAndACachedNull() throws Exception {
    FormatSample.extract("shared-cache-cb6c7eed1.zip", directory, this::record);

    try (RedisServer redis = RedisServer.startOrSkip()) {
      RedisDump.restore(directory.resolve("redis.txt"), redis.port());
      withCache(
          redis,
          cache -> {
            for (int i = 0; i < KEYS.size(); i++) {
              assertThat(cache.get(KEYS.get(i), Item.class)).isEqualTo(new Item("item", i));
            }
            assertThat(cache.get("none")).isNotNull().extracting(Cache.ValueWrapper::get).isNull();
          });
    }
  }

  private void record() throws IOException {
    try (RedisServer redis = RedisServer.startOrSkip()) {
      withCache(
          redis,
          cache -> {
            for (int i = 0; i < KEYS.size(); i++) {
              cache.put(KEYS.get(i), new Item("item", i));
            }
            cache.put("none", null);
          });
      RedisDump.write(redis.port(), directory.resolve("redis.txt"));
    }
  }

  private static void withCache(RedisServer redis, Consumer<Cache> action) {
    Applications.runner(Caching.class)
        .withPropertyValues(
            "ashlar.cache.enabled=true",
            "ashlar.cache.defaults.shared=true",
            "ashlar.cache.redis.timeout=20s",
            "ashlar.cache.redis.uris=" + redis.uri())
        .run(context -> action.accept(context.getBean(CacheManager.class).getCache("items")));
  }
}
