package io.ashlar.cache;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.Spliterator;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.CountDownLatch;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Bulk operations and functions of the map view while other threads use the same keys. */
@Tag("jdk")
class CacheMapViewsTest {
  private final BoundedCache<String, Integer> cache =
      (BoundedCache<String, Integer>) Cache.builder().maximumSize(20_000).<String, Integer>build();
  private final ConcurrentMap<String, Integer> map = cache.asMap();

  @AfterEach
  void leavesTheCacheSound() {
    cache.verify();
  }

  static Stream<Arguments> waysToRemoveThePrice() {
    return Stream.of(
        way("invalidateAll(keys)", (cache, map) -> cache.invalidateAll(List.of("price"))),
        way("invalidateIf", (cache, map) -> cache.invalidateIf("price"::equals)),
        way("keySet().removeAll", (cache, map) -> map.keySet().removeAll(List.of("price"))),
        way("keySet().removeIf", (cache, map) -> map.keySet().removeIf("price"::equals)),
        way("keySet().retainAll", (cache, map) -> map.keySet().retainAll(Set.of("other"))),
        way("keySet().remove", (cache, map) -> map.keySet().remove("price")),
        way("values().removeAll", (cache, map) -> map.values().removeAll(List.of(1))),
        way("values().removeIf", (cache, map) -> map.values().removeIf(value -> value == 1)),
        way("values().retainAll", (cache, map) -> map.values().retainAll(List.of(7))),
        way(
            "entrySet().removeAll",
            (cache, map) -> map.entrySet().removeAll(List.of(Map.entry("price", 1)))),
        way(
            "entrySet().removeIf",
            (cache, map) -> map.entrySet().removeIf(entry -> entry.getKey().equals("price"))),
        way(
            "entrySet().retainAll",
            (cache, map) -> map.entrySet().retainAll(Set.of(Map.entry("other", 7)))));
  }

  private static Arguments way(
      String name, BiConsumer<Cache<String, Integer>, ConcurrentMap<String, Integer>> removal) {
    return Arguments.of(name, removal);
  }

  /**
   * The store changes, then the key is removed. A load that read the old value must not store it. A
   * removal by value has seen nothing of the load, and leaves it alone.
   */
  @ParameterizedTest(name = "{0}")
  @MethodSource("waysToRemoveThePrice")
  void onlyARemovalByKeyDiscardsALoadInFlight(
      String name, BiConsumer<Cache<String, Integer>, ConcurrentMap<String, Integer>> removal) {
    cache.put("other", 7);
    CountDownLatch storeWasRead = new CountDownLatch(1);
    CountDownLatch removed = new CountDownLatch(1);
    Background<Integer> loading =
        Background.run(() ->
            cache.get(
                "price",
                key -> {
                  storeWasRead.countDown();
                  Background.await(removed);
                  return 1;
                }));
    Background.await(storeWasRead);

    removal.accept(cache, map);
    removed.countDown();

    assertThat(loading.result()).isEqualTo(1);
    boolean dependsOnValues = name.startsWith("values") || name.startsWith("entrySet");
    assertThat(cache.getIfPresent("price")).isEqualTo(dependsOnValues ? 1 : null);
    assertThat(cache.getIfPresent("other")).isEqualTo(7);
  }

  /** The same removals, when the value is present. */
  @ParameterizedTest(name = "{0}")
  @MethodSource("waysToRemoveThePrice")
  void removalRemovesAPresentValue(
      String name, BiConsumer<Cache<String, Integer>, ConcurrentMap<String, Integer>> removal) {
    cache.put("price", 1);
    cache.put("other", 7);

    removal.accept(cache, map);

    assertThat(map).containsOnly(Map.entry("other", 7));
  }

  /** Fails if {@code removeAll} is inherited: it searches the list for every entry. */
  @Test
  void removeAllComparesEachKeyAFewTimes() {
    int size = 2_000;
    Cache<CountingKey, Integer> counting = Cache.builder().maximumSize(size).build();
    List<CountingKey> keys = IntStream.range(0, size).mapToObj(CountingKey::new).toList();
    keys.forEach(key -> counting.put(key, 1));
    CountingKey.comparisons = 0;

    assertThat(counting.asMap().keySet().removeAll(keys)).isTrue();

    assertThat(counting.size()).isZero();
    assertThat(CountingKey.comparisons).isLessThan(10L * size);
  }

  private record CountingKey(int id) {
    private static long comparisons;

    @Override
    public boolean equals(Object other) {
      comparisons++;
      return other instanceof CountingKey key && key.id == id;
    }

    @Override
    public int hashCode() {
      return id;
    }
  }

  /** The inherited bulk operations assume that nothing changes while they run. */
  @Test
  void viewsOverrideEveryBulkOperation() {
    for (Collection<?> view : List.of(map.keySet(), map.values(), map.entrySet())) {
      assertThat(
              Arrays.stream(view.getClass().getDeclaredMethods()).map(method -> method.getName()))
          .as(view.getClass().getName())
          .contains(
              "clear",
              "contains",
              "iterator",
              "removeAll",
              "removeIf",
              "retainAll",
              "size",
              "spliterator");
    }
  }

  /** A stream that relies on an exact size throws if another thread adds an entry. */
  @Test
  void streamsDoNotRelyOnTheSize() {
    map.put("a", 1);

    for (Collection<?> view : List.of(map.keySet(), map.values(), map.entrySet())) {
      assertThat(view.spliterator().hasCharacteristics(Spliterator.SIZED)).isFalse();
      assertThat(view.stream().toArray()).hasSize(1);
    }
  }

  /** A put that changes the weight gives its key another entry. */
  private static Cache<String, Integer> weightedCache() {
    Cache<String, Integer> weighted =
        Cache.builder().maximumWeight(100).weigher((String key, Integer value) -> value).build();
    List.of("a", "b", "c").forEach(key -> weighted.put(key, 1));
    return weighted;
  }

  /** Fails if an iteration looks for the entries that it has fetched instead of their keys. */
  @Test
  void iterationsReachKeysThatArePutMeanwhile() {
    Cache<String, Integer> weighted = weightedCache();
    Iterator<Integer> values = weighted.asMap().values().iterator();
    assertThat(values.next()).isEqualTo(1);

    List.of("a", "b", "c").forEach(key -> weighted.put(key, 2));

    assertThat(values).toIterable().containsExactly(2, 2);
  }

  /**
   * The function has seen the old value, so its result is outdated, too. Fails if the removal
   * misses a key that gets another entry meanwhile.
   */
  @Test
  void removalIncludesWhatFunctionsDeriveFromOldValuesMeanwhile() {
    Cache<String, Integer> weighted = weightedCache();

    weighted.invalidateIf(key -> {
      weighted.asMap().replaceAll((other, value) -> value + 1);
      return true;
    });

    assertThat(weighted.size()).isZero();
  }

  /**
   * A function may change the value in place, as it may in a ConcurrentHashMap. Fails if functions
   * of one key run at the same time: an ArrayList loses additions or throws.
   */
  @Test
  void functionsOfOneKeyRunOneAfterAnother() {
    Cache<String, List<Integer>> lists = Cache.builder().maximumSize(100).build();
    ConcurrentMap<String, List<Integer>> orders = lists.asMap();
    List<Background<Boolean>> threads = new ArrayList<>();
    for (int thread = 0; thread < 4; thread++) {
      threads.add(
          Background.run(() -> {
            for (int order = 0; order < 500; order++) {
              int added = order;
              orders.compute("customer", (key, list) -> with(list, added));
              orders.merge("customer", new ArrayList<>(), (list, none) -> with(list, added));
              orders.computeIfPresent("customer", (key, list) -> with(list, added));
              orders.replaceAll((key, list) -> with(list, added));
            }
            return true;
          }));
    }
    threads.forEach(Background::result);

    assertThat(orders.get("customer")).hasSize(4 * 500 * 4);
  }

  private static List<Integer> with(List<Integer> list, int added) {
    List<Integer> changed = list == null ? new ArrayList<>() : list;
    changed.add(added);
    return changed;
  }

  /** Functions of different keys do not wait for each other, whatever their hash codes are. */
  @Test
  void functionsOfOtherKeysDoNotWait() {
    CountDownLatch began = new CountDownLatch(1);
    CountDownLatch release = new CountDownLatch(1);
    Background<Integer> slow =
        Background.run(() ->
            map.compute(
                "Aa", // has the hashCode of "BB"
                (key, value) -> {
                  began.countDown();
                  Background.await(release);
                  return 1;
                }));
    Background.await(began);

    assertThat(map.compute("BB", (key, value) -> 2)).isEqualTo(2);

    release.countDown();
    assertThat(slow.result()).isEqualTo(1);
  }
}
