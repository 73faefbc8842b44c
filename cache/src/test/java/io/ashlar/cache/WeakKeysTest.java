package io.ashlar.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ashlar.cache.table.Entry;
import io.ashlar.cache.table.HashTable;
import io.ashlar.cache.table.WeakKey;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests weak keys. Some tests simulate the garbage collection of a key. */
class WeakKeysTest {

  /** Two of a name are equal. */
  private record Key(String name) {}

  private final List<String> removed = new ArrayList<>();

  /** So that the garbage collector does nothing of its own accord. */
  private final List<Key> held = new ArrayList<>();

  private BoundedCache<Key, Integer> cache = build(Cache.builder().maximumSize(100));

  private BoundedCache<Key, Integer> build(CacheBuilder<Object, Object> builder) {
    return (BoundedCache<Key, Integer>)
        builder
            .weakKeys()
            .removalListener((Key key, Integer value, RemovalCause cause) ->
                removed.add(key + "=" + value + " " + cause))
            .<Key, Integer>build();
  }

  @AfterEach
  void leavesTheCacheSound() {
    cache.verify();
  }

  private Key key(String name) {
    Key key = new Key(name);
    held.add(key);
    return key;
  }

  /**
   * What the garbage collector does first: no caller has the keys any more, the cache is not told.
   */
  private List<WeakKey> clearKeys() {
    List<WeakKey> keys =
        entriesOf(cache).stream().map(entry -> (WeakKey) (Object) entry.key).toList();
    keys.forEach(WeakKey::clear);
    return keys;
  }

  /** All that it does. */
  private void collectKeys() {
    clearKeys().forEach(WeakKey::enqueue);
  }

  @Test
  void removesAnUnreachableKey() {
    Key known = key("known");
    cache.put(known, 1);
    cache.put(new Key("lost"), 2);

    await()
        .atMost(Duration.ofSeconds(20))
        .until(() -> {
          System.gc();
          return cache.size() == 1;
        });

    assertThat(cache.getIfPresent(known)).isEqualTo(1);
    assertThat(removed).containsExactly("null=2 COLLECTED");
    assertThat(cache.stats().evictions()).isZero();
  }

  @Test
  void comparesKeysByIdentity() {
    Key one = key("k");
    Key other = key("k");

    cache.put(one, 1);
    assertThat(cache.getIfPresent(other)).isNull();
    assertThat(cache.get(other, key -> 2)).isEqualTo(2);
    assertThat(cache.asMap().putIfAbsent(one, 3)).isEqualTo(1);
    assertThat(cache.asMap().compute(one, (key, value) -> value + 10)).isEqualTo(11);
    cache.invalidate(other);

    assertThat(cache.asMap().keySet()).containsExactly(one);
    assertThat(cache.hasWeakKeys()).isTrue();
    assertThat(removed).containsExactly("Key[name=k]=1 REPLACED", "Key[name=k]=2 EXPLICIT");
  }

  @Test
  void showsNoEntryWhoseKeyHasBeenCollected() throws IOException {
    cache.put(key("a"), 1);
    cache.put(key("b"), 2);

    clearKeys();

    assertThat(cache.asMap().entrySet().iterator().hasNext()).isFalse();
    assertThat(cache.size()).as("the collector has not told yet").isEqualTo(2);
  }

  @Test
  void collectedTakesPrecedenceOverOtherRemovalCauses() {
    cache = build(Cache.builder().maximumSize(2));
    cache.put(key("a"), 1);
    cache.put(key("b"), 2);
    clearKeys();

    cache.put(key("c"), 3);
    cache.invalidateAll();

    assertThat(removed)
        .containsExactlyInAnyOrder(
            "null=1 COLLECTED", "null=2 COLLECTED", "Key[name=c]=3 EXPLICIT");
    assertThat(cache.stats().evictions()).isZero();
  }

  @Test
  void writeRemovesSomeCollectedEntriesAndSizeRemovesAll() {
    cache = build(Cache.builder().maximumSize(10_000));
    for (int i = 0; i < 1_000; i++) {
      cache.put(key("" + i), i);
    }
    collectKeys();

    cache.put(key("another"), -1);
    assertThat(removed).hasSize(64);
    assertThat(cache.size()).isEqualTo(1);
    assertThat(removed).hasSize(1_000).doesNotHaveDuplicates();
  }

  @Test
  void bulkLoadTreatsEqualKeysAsOne() {
    Key one = key("k");
    Key other = key("k");

    Map<Key, Integer> loaded = cache.getAll(List.of(one, other), keys -> Map.of(other, 1));

    assertThat(loaded).containsOnly(Map.entry(one, 1));
    assertThat(cache.getIfPresent(one)).isEqualTo(1);
  }

  private static <K, V> List<Entry<K, V>> entriesOf(BoundedCache<K, V> cache) {
    List<Entry<K, V>> entries = new ArrayList<>();
    for (long position = 0; position != HashTable.END; ) {
      List<Entry<K, V>> batch = new ArrayList<>();
      position = cache.fetch(position, batch, new ArrayList<>());
      entries.addAll(batch);
    }
    return entries;
  }
}
