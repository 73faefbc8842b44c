package io.ashlar.cache.jcache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URI;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import javax.cache.Cache;
import javax.cache.CacheException;
import javax.cache.CacheManager;
import javax.cache.Caching;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.expiry.CreatedExpiryPolicy;
import javax.cache.expiry.Duration;
import javax.cache.processor.EntryProcessorException;
import javax.cache.spi.CachingProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Uses the cache through the JSR-107 API. */
class JCacheExampleTest {

  @AfterEach
  void close() {
    provider().close();
  }

  private static CachingProvider provider() {
    return Caching.getCachingProvider(AshlarCachingProvider.class.getName());
  }

  @Test
  void standardLookupFindsTheProvider() {
    CacheManager manager = Caching.getCachingProvider().getCacheManager();
    Cache<String, Integer> ages =
        manager.createCache(
            "ages",
            new MutableConfiguration<String, Integer>()
                .setExpiryPolicyFactory(
                    CreatedExpiryPolicy.factoryOf(new Duration(TimeUnit.MINUTES, 5))));
    ages.put("Ann", 30);

    assertThat(ages.get("Ann")).isEqualTo(30);
    assertThat(manager.getCachingProvider()).isInstanceOf(AshlarCachingProvider.class);
  }

  @Test
  void cacheUsesTheSizeLimitOfItsManager() {
    Properties properties = new Properties();
    properties.setProperty("ashlar.maximumSize", "2");
    CacheManager manager = provider().getCacheManager(URI.create("ashlar:small"), null, properties);
    Cache<Integer, Integer> cache = manager.createCache("small", new MutableConfiguration<>());

    for (int i = 0; i < 10; i++) {
      cache.put(i, i);
    }

    assertThat(cache).hasSize(2);
    assertThat(cache.unwrap(io.ashlar.cache.Cache.class).maximum()).isEqualTo(2);
  }

  @Test
  void rejectsAValueThatCannotBeCopied() {
    Cache<Integer, Object> cache =
        provider().getCacheManager().createCache("copies", new MutableConfiguration<>());

    assertThatThrownBy(() -> cache.put(1, new Object()))
        .isInstanceOf(CacheException.class)
        .hasMessageContaining("java.lang.Object");
  }

  @Test
  void wrapsTheFailureOfAnEntryProcessor() {
    Cache<Integer, Integer> cache =
        provider().getCacheManager().createCache("processed", new MutableConfiguration<>());

    assertThatThrownBy(() ->
            cache.invoke(
                1,
                (entry, arguments) -> {
                  throw new IllegalStateException("bad");
                }))
        .isInstanceOf(EntryProcessorException.class)
        .hasMessage("the processor failed")
        .hasRootCauseMessage("bad");
  }
}
