package io.ashlar.cache.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.cache.Cache;
import io.ashlar.cache.MinimalCache;
import io.ashlar.cache.protection.GuardedCache;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Caching patterns that reduce the load on a database, such as write-through and cache-aside. */
@Tag("jdk")
class PatternsExampleTest {
  private static final class Repository {
    private final Map<String, Integer> rows = new ConcurrentHashMap<>();
    private final AtomicInteger calls = new AtomicInteger();

    /** Returns the value that was saved. */
    Integer save(String key, Integer value) {
      if (value < 0) {
        throw new IllegalArgumentException("the database rejects " + value);
      }
      rows.put(key, value);
      return value;
    }

    Integer find(String key) {
      calls.incrementAndGet();
      return rows.get(key);
    }
  }

  private final Repository repository = new Repository();

  /** The function owns its key, so writes reach the store and the cache in the same order. */
  @Test
  void writesThrough() {
    // snippet: write-through
    Cache<String, Integer> stock = Cache.builder().maximumSize(10_000).build(repository::find);
    stock.asMap().compute("tea", (item, old) -> repository.save(item, 7));
    // end

    assertThatThrownBy(() -> stock.asMap().compute("tea", (item, old) -> repository.save(item, -1)))
        .hasMessage("the database rejects -1");
    assertThat(repository.rows).containsEntry("tea", 7);
    assertThat(stock.getIfPresent("tea")).isEqualTo(7);
  }

  @Test
  void shieldsTheStoreFromRepeatedLoads() {
    repository.rows.put("visits", 7);

    // snippet: stale-while-revalidate
    MinimalCache<String, Integer> counters =
        GuardedCache.builder()
            .maximumSize(10_000)
            .freshFor(Duration.ofMinutes(1))
            .jitter(0.1) // 54 to 66 seconds, so that not all values expire together
            .staleWhileRevalidate(Duration.ofMinutes(5)) // callers do not wait for a load
            .staleIfError(Duration.ofHours(1)) // the repository may be down
            .negative(Duration.ofSeconds(5)) // remembers which keys do not exist
            .build(repository::find); // or key -> breaker.call(() -> repository.find(key))
    Integer visits = counters.get("visits"); // null if there is none
    // end

    assertThat(visits).isEqualTo(7);
    assertThat(counters.get("visits")).isEqualTo(7);
    assertThat(counters.get("nothing")).isNull();
    assertThat(counters.get("nothing")).isNull();
    assertThat(repository.calls).hasValue(2);
    assertThat(counters)
        .hasToString(
            "GuardedCache[Cache[name=cache, policy=AdaptiveTinyLFU, size=2, maximumSize=10000]]");
  }

  /**
   * Cache-aside without its race: a value that was read before an invalidation is not stored after
   * it. Reading the store and putting the value in two steps would leave the old value in the
   * cache.
   */
  @Test
  void getStoresNoValueThatWasReadBeforeAnInvalidation() {
    Cache<String, Integer> counters = Cache.builder().maximumSize(10_000).build();
    repository.rows.put("visits", 7);

    Integer visits =
        counters.get(
            "visits",
            key -> {
              Integer old = repository.find(key);
              repository.rows.put(key, 8); // another thread changes the store ...
              counters.invalidate(key); // ... and invalidates the key
              return old;
            });

    assertThat(visits).isEqualTo(7);
    assertThat(counters.get("visits", repository::find)).isEqualTo(8);
  }
}
