package io.ashlar.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.LogCapture;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Ordinary keys of which hundreds share one {@code hashCode}. All of them are kept. */
class CollidingKeysTest {
  private static final int SIDE = 100;
  private static final int KEYS = SIDE * SIDE;

  static Stream<Arguments> keys() {
    return Stream.of(
        key("a Long that packs two ints", i -> (long) (i / SIDE) << 32 | i % SIDE),
        key("an entry of two ints", i -> Map.entry(i / SIDE, i % SIDE)),
        key("a set of two ints", i -> Set.of(i / SIDE, SIDE + i % SIDE)),
        key("a list of two longs", i -> List.of((long) i << 32 | i, 0L)),
        key("a comparable object", Ranked::new));
  }

  private static Arguments key(String name, IntFunction<Object> key) {
    return Arguments.of(name, key);
  }

  /** Fails if the table evicts one of the keys that share a hash. */
  @ParameterizedTest(name = "{0}")
  @MethodSource("keys")
  void keepsEveryKey(String name, IntFunction<Object> key) {
    BoundedCache<Object, Integer> cache = cache();

    IntStream.range(0, KEYS).forEach(i -> cache.put(key.apply(i), i));

    assertThat(cache.size()).isEqualTo(KEYS);
    assertThat(IntStream.range(0, KEYS))
        .allMatch(i -> Integer.valueOf(i).equals(cache.getIfPresent(key.apply(i))));
    assertThat(cache.asMap().values()).doesNotHaveDuplicates().hasSize(KEYS);
    IntStream.range(0, KEYS / 2).forEach(i -> cache.invalidate(key.apply(i)));
    assertThat(cache.size()).isEqualTo(KEYS / 2);
    assertThat(cache.getIfPresent(key.apply(0))).isNull();
    cache.invalidateAll();
    assertThat(cache.getIfPresent(key.apply(KEYS - 1))).isNull();
    cache.verify();
  }

  @Test
  void comparesFewOfTheComparableKeysWithOneHash() {
    BoundedCache<Ranked, Integer> cache = cache();
    IntStream.range(0, KEYS).forEach(i -> cache.put(new Ranked(i), i));

    Ranked.comparisons = 0;
    for (int i = 0; i < KEYS; i++) {
      cache.getIfPresent(new Ranked(i));
    }

    assertThat(Ranked.comparisons / KEYS).isLessThan(100);
  }

  /** The cost that remains: such keys are compared one by one, and the log names their class. */
  @Test
  void keepsKeysWithoutOrderAndWarnsOnce() {
    try (LogCapture log = LogCapture.of(Cache.class).quiet()) {
      BoundedCache<Unordered, Integer> cache = cache();

      IntStream.range(0, 500).forEach(i -> cache.put(new Unordered(i), i));

      assertThat(cache.size()).isEqualTo(500);
      assertThat(cache.getIfPresent(new Unordered(0))).isZero();
      assertThat(log.messages())
          .singleElement()
          .asString()
          .contains("64 keys of class " + Unordered.class.getName() + " share one hashCode");
      cache.verify();
    }
  }

  private static <K> BoundedCache<K, Integer> cache() {
    return (BoundedCache<K, Integer>) Cache.builder().maximumSize(2 * KEYS).<K, Integer>build();
  }

  private record Unordered(int id) {
    @Override
    public int hashCode() {
      return 1;
    }
  }

  private record Ranked(int id) implements Comparable<Ranked> {
    private static long comparisons;

    @Override
    public boolean equals(Object other) {
      comparisons++;
      return other instanceof Ranked ranked && ranked.id == id;
    }

    @Override
    public int hashCode() {
      return 1;
    }

    @Override
    public int compareTo(Ranked other) {
      comparisons++;
      return Integer.compare(id, other.id);
    }
  }

  /** Fails if keys without a common order share a tree, whose search then takes wrong turns. */
  @Test
  void findsAndInvalidatesCollidingKeysOfDifferentClasses() {
    List<Object> keys = new ArrayList<>();
    IntStream.range(0, 200).forEach(i -> keys.addAll(List.of(new Ranked(i), new OtherRanked(i))));
    Collections.shuffle(keys, new Random(1));
    BoundedCache<Object, Integer> cache = cache();
    keys.forEach(key -> cache.put(key, 1));
    keys.forEach(key -> cache.put(key, 2));

    assertThat(cache.getAll(keys)).hasSameSizeAs(keys);
    cache.verify();
    keys.forEach(cache::invalidate);
    assertThat(cache.size()).isZero();
  }

  private record OtherRanked(int id) implements Comparable<OtherRanked> {
    @Override
    public int hashCode() {
      return 1;
    }

    @Override
    public int compareTo(OtherRanked other) {
      return Integer.compare(id, other.id);
    }
  }
}
