package io.ashlar.cache;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A heavy entry would replace hundreds of others. It has to be worth them. The value of an entry is
 * its weight.
 */
class HeavyEntryTest {
  private static final int HOT = 1_000;

  private final BoundedCache<Integer, Integer> cache =
      (BoundedCache<Integer, Integer>)
          Cache.builder()
              .maximumWeight(HOT)
              .weigher((Integer key, Integer value) -> value)
              .seed(1)
              .<Integer, Integer>build();

  @BeforeEach
  void fillWithEntriesThatAreRequestedOften() {
    for (int round = 0; round < 20; round++) {
      for (int key = 0; key < HOT; key++) {
        if (cache.getIfPresent(key) == null) {
          cache.put(key, 1);
        }
      }
    }
    assertThat(cache.size()).isEqualTo(HOT);
  }

  @AfterEach
  void leavesTheCacheSound() {
    cache.verify();
  }

  @Test
  void aHeavyEntryThatWasRequestedOnceReplacesNoHotEntries() {
    cache.put(-1, 950);

    assertThat(cache.size()).isGreaterThan(HOT * 9 / 10);
    assertThat(cache.getIfPresent(-1)).isNull();
    assertThat(cache.stats().evictedWeight()).isGreaterThanOrEqualTo(950);
  }

  /** The same applies to a present entry whose new value is heavy. */
  @Test
  void anEntryThatBecomesHeavyReplacesNoHotEntries() {
    cache.setMaximum(HOT + 1);
    cache.put(-1, 1);

    cache.put(-1, 950);

    assertThat(cache.size()).isGreaterThan(HOT * 9 / 10);
  }

  /**
   * The window often has space for only a part of a new entry. Fails if main then gives up entries
   * without a contest.
   */
  @Test
  void entriesOfDifferentWeightsThatWereRequestedOnceReplaceNoHotEntries() {
    for (int key = HOT; key < 3 * HOT; key++) {
      cache.put(key, 1 + key % 10);
    }

    assertThat(IntStream.range(0, HOT).filter(cache.asMap()::containsKey).count())
        .isGreaterThan(HOT * 3 / 4);
  }

  @Test
  void aHeavyEntryThatIsRequestedOftenEnoughIsKept() {
    int requests = 0;
    while (cache.getIfPresent(-1) == null && requests < 100) {
      cache.put(-1, 300);
      requests++;
    }

    assertThat(cache.getIfPresent(-1)).isEqualTo(300);
    assertThat(requests).isBetween(2, 20);
  }

  /** The admission filter must also work if the bound is not a multiple of the weight. */
  @ParameterizedTest
  @ValueSource(ints = {80, 81, 82, 83})
  void fewHeavyEntriesResistAScanWithAnyBound(int bound) {
    Cache<Integer, Integer> chunks =
        Cache.builder()
            .maximumWeight(bound * 1_000L)
            .weigher((Integer key, Integer value) -> 4_000)
            .seed(1)
            .build();
    Random random = new Random(1);

    for (int i = 1; i <= 20_000; i++) {
      // Half of the requests are a scan, and the others follow Zipf's law over 400 chunks.
      chunks.get(random.nextBoolean() ? -i : (int) Math.pow(400, random.nextDouble()), key -> key);
    }

    assertThat(chunks.stats().hitRate()).as("0.125 without the filter").isGreaterThan(0.2);
  }
}
