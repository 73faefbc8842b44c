package io.ashlar.examples.course.homework;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.ashlar.cache.Cache;
import io.ashlar.cache.policy.PolicyFactory;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

class EvictionPolicyTest {
  private static final PolicyFactory YOURS = SimpleLru::new;

  /** The policy that yours must agree with. Replace it by {@code PolicyFactory.LFU} for an LFU. */
  private static final PolicyFactory OURS = PolicyFactory.LRU;

  @Test
  void hitsAndMissesLikeOurs() {
    Cache<Long, Long> yours = Cache.builder().maximumSize(1_000).policy(YOURS).build();
    Cache<Long, Long> ours = Cache.builder().maximumSize(1_000).policy(OURS).build();
    SplittableRandom random = new SplittableRandom(1);

    for (int request = 1; request <= 1_000_000; request++) {
      long key = (long) (10_000 * Math.pow(random.nextDouble(), 3)); // low numbers are popular
      boolean hit = isHit(ours, key);
      if (isHit(yours, key) != hit) {
        fail(
            "Request %d for key %d must be a %s, so your policy has evicted a different key from ours.",
            request, key, hit ? "hit" : "miss");
      }
    }

    System.out.printf(Locale.ROOT, "hit ratio %.1f %%%n", 100 * yours.stats().hitRate());
  }

  @Test
  void neverEvictsARemovedEntry() {
    SimpleLru policy = new SimpleLru(10);
    add(policy, 1, 2, 3);

    policy.remove(1);

    assertThat(policy.evict())
        .as("Of the entries 1, 2 and 3, entry 1 was removed, so entry 2 is now the oldest")
        .isEqualTo(2);
  }

  @Test
  void forgetsAllEntriesWhenCleared() {
    SimpleLru policy = new SimpleLru(10);
    add(policy, 1, 2);

    policy.clear();
    add(policy, 3);

    assertThat(policy.evict()).as("Only entry 3 was added after clear()").isEqualTo(3);
  }

  @Test
  void worksInARealCache() {
    Cache<Integer, Integer> cache = Cache.builder().maximumSize(100).policy(YOURS).build();

    for (int key = 0; key < 1_000; key++) {
      cache.put(key, key);
      cache.invalidate(key / 2);
    }

    assertThat(cache.size())
        .withFailMessage("A cache for 100 entries holds %d with your policy.", cache.size())
        .isBetween(1L, 100L);
  }

  @Test
  void forgetsTheEntryThatItEvicts() {
    SimpleLru policy = new SimpleLru(10);
    add(policy, 1, 2, 3);
    policy.evict();
    add(policy, 1);

    assertThat(List.of(policy.evict(), policy.evict(), policy.evict()))
        .as("Entry 1 was evicted, and its id was then used for a new entry")
        .containsExactly(2, 3, 1);
  }

  /** This takes a fraction of a second. With a search of all entries, it takes many minutes. */
  @Test
  void needsConstantTimeForEachOperation() {
    int entries = 1_000_000;
    SimpleLru policy = new SimpleLru(entries);
    Executable workload =
        () -> {
          IntStream.rangeClosed(1, entries).forEach(id -> add(policy, id));
          IntStream.range(0, entries / 2).forEach(i -> policy.use(entries / 2 - i));
          IntStream.range(0, entries / 4).forEach(i -> policy.remove(entries - i));
          IntStream.range(0, entries / 4).forEach(i -> policy.evict());
        };

    assertTimeoutPreemptively(
        Duration.ofSeconds(30),
        workload,
        "An operation must not search all entries. Combine a hash table with a linked list");
  }

  private static void add(SimpleLru policy, int... ids) {
    for (int id : ids) {
      policy.prepare(id);
      policy.add(id, id, 1);
    }
  }

  /** Requests a key, and adds it if it is absent. */
  private static boolean isHit(Cache<Long, Long> cache, long key) {
    boolean hit = cache.getIfPresent(key) != null;
    if (!hit) {
      cache.put(key, key);
    }
    return hit;
  }
}
