package io.ashlar.cache.jcache;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.integration.CacheLoader;
import javax.cache.integration.CompletionListenerFuture;
import org.junit.jupiter.api.Test;

class BackgroundLoadsTest {
  private static Cache<Integer, Integer> create(
      CacheManager manager, String name, Runnable backend) {
    CacheLoader<Integer, Integer> loader =
        new CacheLoader<>() {
          @Override
          public Integer load(Integer key) {
            backend.run();
            return key;
          }

          @Override
          public Map<Integer, Integer> loadAll(Iterable<? extends Integer> keys) {
            Map<Integer, Integer> values = new HashMap<>();
            keys.forEach(key -> values.put(key, load(key)));
            return values;
          }
        };
    return manager.createCache(
        name, new MutableConfiguration<Integer, Integer>().setCacheLoaderFactory(() -> loader));
  }

  @Test
  void hangingLoaderOfOneCacheStopsNoLoadOfAnother() throws Exception {
    CompletableFuture<Boolean> recovered = new CompletableFuture<>();
    try (AshlarCachingProvider provider = new AshlarCachingProvider()) {
      Cache<Integer, Integer> hanging =
          create(provider.getCacheManager(), "hanging", recovered::join);
      Cache<Integer, Integer> healthy = create(provider.getCacheManager(), "healthy", () -> {});
      IntStream.range(0, 1_000).forEach(key -> hanging.loadAll(Set.of(key), false, null));
      CompletionListenerFuture loaded = new CompletionListenerFuture();

      try {
        healthy.loadAll(Set.of(1), false, loaded);
        loaded.get(30, TimeUnit.SECONDS);
      } finally {
        recovered.complete(true);
      }

      assertThat(healthy.get(1)).isOne();
    }
  }
}
