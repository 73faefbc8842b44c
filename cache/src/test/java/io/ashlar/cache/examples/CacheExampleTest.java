package io.ashlar.cache.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.cache.AsyncCache;
import io.ashlar.cache.Cache;
import io.ashlar.cache.CacheLoadException;
import io.ashlar.cache.CacheStats;
import io.ashlar.cache.RemovalCause;
import io.ashlar.cache.policy.PolicyFactory;
import java.io.FileNotFoundException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The most common uses of this library. Begin reading here. */
@Tag("jdk")
class CacheExampleTest {
  @Test
  void loadsEachUserOnce() {
    Users repository = new Users();

    // snippet: first
    Cache<Long, User> users = Cache.builder().maximumSize(10_000).build(repository::find);
    User user = users.get(42L); // asks the repository
    User again = users.get(42L); // does not
    users.invalidate(42L); // the user has changed
    // end

    assertThat(again).isSameAs(user).isEqualTo(new User(42, "user 42"));
    assertThat(repository.queries).isEqualTo(1);
    assertThat(users.get(42L)).isNotSameAs(user);
  }

  @Test
  void entryExpiresFiveMinutesAfterItWasWritten() {
    AtomicLong nanos = new AtomicLong(); // replaces System.nanoTime, so that the test need not wait
    Cache<String, Integer> prices =
        Cache.builder()
            .maximumSize(10_000)
            .expireAfterWrite(Duration.ofMinutes(5))
            .ticker(nanos::get)
            .build();
    prices.put("tea", 3);

    nanos.set(Duration.ofMinutes(4).toNanos());
    assertThat(prices.getIfPresent("tea")).isEqualTo(3);

    nanos.set(Duration.ofMinutes(5).toNanos());
    assertThat(prices.getIfPresent("tea")).isNull();
  }

  @Test
  void oneEntryHasItsOwnTimeToLive() {
    AtomicLong nanos = new AtomicLong();
    Cache<String, Integer> prices =
        Cache.builder()
            .maximumSize(10_000)
            .expireAfterWrite(Duration.ofMinutes(5))
            .ticker(nanos::get)
            .build();
    prices.put("tea", 3);
    prices.put("offer", 1, Duration.ofHours(1));

    nanos.set(Duration.ofMinutes(20).toNanos());

    assertThat(prices.expiresIn("offer")).contains(Duration.ofMinutes(40));
    assertThat(prices.asMap()).containsOnlyKeys("offer");
  }

  @Test
  void evictionKeepsTheEntryThatWasRead() {
    Cache<String, Integer> ages = Cache.builder().maximumSize(2).build();
    ages.put("Ann", 31);
    ages.put("Bob", 42);

    ages.getIfPresent("Bob");
    ages.put("Cem", 27);

    assertThat(ages.asMap()).containsOnlyKeys("Bob", "Cem");
  }

  @Test
  void comparesLruLfuAndTheDefaultOnTheSameRequests() {
    // snippet: three-policies
    List<Cache<Integer, Integer>> caches =
        List.of(
            Cache.builder().maximumSize(100).policy(PolicyFactory.LRU).build(),
            Cache.builder().maximumSize(100).policy(PolicyFactory.LFU).build(),
            Cache.builder().maximumSize(100).build());
    for (Cache<Integer, Integer> cache : caches) {
      for (int request = 0; request < 50_000; request++) {
        int phase = request / 10_000; // each of the five phases has its own 80 popular keys
        int popularKey = 80 * phase + request % 80;
        cache.get(popularKey, key -> key);
        if (request >= 200) {
          cache.get(-request, key -> key); // a scan begins, whose keys never return
        }
      }
      System.out.println(cache + " " + cache.stats());
    }
    // end

    assertThat(caches.get(0).stats().hitRate()).as("the scan defeats LRU").isLessThan(0.01);
    assertThat(caches.get(1).stats().hitRate()).as("LFU keeps old favorites").isLessThan(0.15);
    assertThat(caches.get(2).stats().hitRate()).as("0.5 is the limit").isGreaterThan(0.35);
  }

  @Test
  void lruEvictsTheLeastRecentlyUsedEntry() {
    // snippet: policy
    Cache<Integer, String> cache = Cache.builder().policy(PolicyFactory.LRU).maximumSize(2).build();
    // end
    cache.put(2, "two");
    for (int read = 0; read < 10; read++) {
      cache.getIfPresent(2); // LRU does not care how often a key was used.
    }
    cache.put(1, "one");

    cache.put(3, "three");

    assertThat(cache.asMap()).containsOnlyKeys(1, 3);
  }

  @Test
  void loadsAMissingValue() {
    Users repository = new Users();

    // snippet: loading
    Cache<Long, User> users = Cache.builder().name("users").maximumSize(10_000).build();
    User first = users.get(42L, repository::find); // asks the repository
    User again = users.get(42L, repository::find); // does not
    CacheStats stats = users.stats(); // hits=1, misses=1, loadSuccesses=1
    // end

    assertThat(again).isSameAs(first).isEqualTo(new User(42, "user 42"));
    assertThat(repository.queries).isEqualTo(1);
    assertThat(stats.hits()).isEqualTo(1);
    assertThat(stats.misses()).isEqualTo(1);
    assertThat(stats.loadSuccesses()).isEqualTo(1);
    assertThat(stats.hitRate()).isEqualTo(0.5);
  }

  @Test
  void loadsAsynchronously() {
    Users repository = new Users();
    Cache<Long, User> users = Cache.builder().name("users").maximumSize(10_000).build();

    // snippet: async
    AsyncCache<Long, User> later = users.async();
    CompletableFuture<User> user = later.get(42L, repository::findLater); // never blocks
    // end

    assertThat(user).isNotDone();
    repository.response.complete(new User(42, "user 42"));
    assertThat(user).isCompletedWithValue(new User(42, "user 42"));
    assertThat(users.getIfPresent(42L)).isEqualTo(new User(42, "user 42"));
  }

  @Test
  void propagatesTheLoadersException() {
    Users repository = new Users();
    Cache<Long, User> users = Cache.builder().name("users").maximumSize(10_000).build();

    assertThatThrownBy(() -> users.get(-1L, repository::find))
        .isInstanceOf(CacheLoadException.class)
        .cause()
        .isInstanceOf(FileNotFoundException.class);
    assertThat(users.size()).isZero();
  }

  @Test
  void doesNotCacheANullResult() {
    Cache<Long, User> users = Cache.builder().maximumSize(10_000).build();

    User absent = users.get(7L, id -> null);
    User present = users.get(7L, id -> new User(id, "late"));

    assertThat(absent).isNull();
    assertThat(present).isEqualTo(new User(7, "late"));
  }

  @Test
  void evictsByWeightAndReportsRemovals() {
    List<String> log = new ArrayList<>();

    // snippet: weight
    Cache<String, byte[]> pages =
        Cache.builder()
            .maximumWeight(1_000)
            .weigher((String url, byte[] page) -> page.length)
            .removalListener(
                (String url, byte[] page, RemovalCause cause) -> log.add(url + " " + cause))
            .build();
    pages.put("/a", new byte[600]);
    pages.put("/b", new byte[300]);
    pages.put("/c", new byte[200]); // 1,100 in all: "/a SIZE" is logged before put returns
    pages.put("/b", new byte[301]); // "/b REPLACED"
    pages.invalidate("/c"); // "/c EXPLICIT"
    // end

    assertThat(log).containsExactly("/a SIZE", "/b REPLACED", "/c EXPLICIT");
    assertThat(pages.weightedSize()).isEqualTo(301);
  }

  record User(long id, String name) {}

  private static final class Users {
    final CompletableFuture<User> response = new CompletableFuture<>();
    int queries;

    User find(long id) throws FileNotFoundException {
      queries++;
      if (id < 0) {
        throw new FileNotFoundException("no user " + id);
      }
      return new User(id, "user " + id);
    }

    CompletableFuture<User> findLater(long id) {
      return response;
    }
  }
}
