package io.ashlar.examples.course.homework;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.ashlar.cache.Cache;
import io.ashlar.cache.policy.PolicyFactory;
import java.util.Locale;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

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
