package io.ashlar.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.cache.protection.GuardedCache;
import io.ashlar.cache.update.Change;
import io.ashlar.cache.update.WriteBehindCache;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Caching patterns that reduce the load on a database, such as write-behind and cache-aside. */
@Tag("jdk")
class PatternsExampleTest {
  private static final class Repository {
    private final Map<String, Integer> rows = new ConcurrentHashMap<>();
    private final AtomicInteger calls = new AtomicInteger();

    void write(List<Change<String, Integer>> changes) {
      calls.incrementAndGet();
      for (Change<String, Integer> change : changes) {
        Integer value = change.value();
        if (value == null) {
          rows.remove(change.key());
        } else {
          rows.put(change.key(), value);
        }
      }
    }

    Integer find(String key) {
      calls.incrementAndGet();
      return rows.get(key);
    }
  }

  private final Repository repository = new Repository();

  @Test
  void writesBehind() {
    // snippet: write-behind
    LocalCache<String, Integer> local = Cache.builder().maximumSize(10_000).build();
    try (WriteBehindCache<String, Integer> counters =
        WriteBehindCache.builder(local, repository::find, repository::write)
            .delay(Duration.ofSeconds(1))
            .build()) {
      for (int visits = 1; visits <= 1_000; visits++) {
        counters.put("visits", visits); // returns immediately
      }
      counters.get("visits"); // 1000, though the repository does not know it yet
    } // closed: everything is written, or an exception names what is not
    // end

    assertThat(repository.rows).containsEntry("visits", 1_000);
    assertThat(repository.calls.get()).isLessThan(1_000);
  }

  @Test
  void shieldsTheStoreFromRepeatedLoads() {
    repository.rows.put("visits", 7);

    // snippet: stale-while-revalidate
    Cache<String, Integer> counters =
        GuardedCache.builder()
            .maximumSize(10_000)
            .freshFor(Duration.ofMinutes(1))
            .jitter(0.1) // 54 to 66 seconds, so that not all values expire together
            .staleWhileRevalidate(Duration.ofMinutes(5)) // callers do not wait for a load
            .staleIfError(Duration.ofHours(1)) // the repository may be down
            .negative(Duration.ofSeconds(5), 0.1) // remembers which keys do not exist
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
            "GuardedCache[Cache[name=cache, policy=AdaptiveTinyLFU, size=1, maximumSize=10000]]");
  }

  /**
   * Cache-aside without its race: a value that was read before an invalidation is not stored after
   * it. Reading the store and putting the value in two steps would leave the old value in the
   * cache.
   */
  @Test
  void getStoresNoValueThatWasReadBeforeAnInvalidation() {
    LocalCache<String, Integer> counters = Cache.builder().maximumSize(10_000).build();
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
