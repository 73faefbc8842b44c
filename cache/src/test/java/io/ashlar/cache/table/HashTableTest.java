package io.ashlar.cache.table;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.cache.Background;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("jdk")
class HashTableTest {

  /** A key that has whatever hash the test wants; the table uses the upper 24 bits. */
  private record Key(String name, int hash) {
    @Override
    public int hashCode() {
      throw new AssertionError("the table asks no key for its hash");
    }
  }

  private final ReentrantLock lock = new ReentrantLock();
  private final HashTable<Key, Integer> table = new HashTable<>(lock, 100);

  private Entry<Key, Integer> add(String name, int hash) {
    Entry<Key, Integer> entry = new Entry<>(new Key(name, hash), hash, 1);
    table.add(entry);
    return entry;
  }

  private Entry<Key, Integer> find(Entry<Key, Integer> entry) {
    return table.find(new Key(entry.key.name, entry.key.hash), entry.key.hash);
  }

  @Test
  void distinguishesKeysWithEqualHashes() {
    Entry<Key, Integer> first = add("first", 0x500);
    Entry<Key, Integer> second = add("second", 0x500);

    assertThat(find(first)).isSameAs(first);
    assertThat(find(second)).isSameAs(second);
    assertThat(table.find(new Key("third", 0x500), 0x500)).isNull();
    table.verify();
  }

  @Test
  void removesFromAnyPlaceOfAChain() {
    Entry<Key, Integer> a = add("a", 0x500);
    Entry<Key, Integer> b = add("b", 0x500);
    Entry<Key, Integer> c = add("c", 0x500);

    assertThat(table.remove(b)).isTrue();
    table.verify();
    assertThat(table.remove(c)).isTrue();
    table.verify();
    assertThat(table.remove(a)).isTrue();
    table.verify();

    assertThat(table.remove(a)).isFalse();
    assertThat(table.size()).isZero();
  }

  /** Fails if {@code remove} clears the link of the entry it removes. */
  @Test
  void removedEntryStillLinksToItsSuccessors() {
    Entry<Key, Integer> oldest = add("oldest", 0x500);
    Entry<Key, Integer> older = add("older", 0x500);
    Entry<Key, Integer> newest = add("newest", 0x500);

    table.remove(newest);
    table.remove(older);

    assertThat(newest.next).isSameAs(older);
    assertThat(older.next).isSameAs(oldest);
  }

  @Test
  void doublesUntilThereIsABucketForEachEntry() {
    for (int i = 0; i < 100; i++) {
      add("key" + i, i * 0x9E3779B9);
    }

    assertThat(table.buckets()).isEqualTo(128);
    table.verify();
  }

  @Test
  void iteratingATableThatHasShrunkTakesFewBatches() {
    List<Entry<Key, Integer>> entries = new ArrayList<>();
    for (int i = 0; i < 100_000; i++) {
      entries.add(add("key" + i, i * 0x9E3779B9));
    }
    entries.subList(10, entries.size()).forEach(table::remove);

    List<Entry<Key, Integer>> collected = new ArrayList<>();
    int batches = 0;
    for (long position = 0; position != HashTable.END; batches++) {
      position = table.collect(position, collected);
    }

    assertThat(collected).containsExactlyInAnyOrderElementsOf(entries.subList(0, 10));
    assertThat(batches).isLessThan(5);
    table.verify();
  }

  /** An iterator that removes all but its last entries leaves those with the highest hashes. */
  @Test
  void keepsItsChainsShortIfEntriesAreRemovedInTheOrderOfTheirHashes() {
    List<Entry<Key, Integer>> entries = addInTheOrderOfTheirHashes(100_000);
    List<Entry<Key, Integer>> kept = entries.subList(99_700, 100_000);

    entries.subList(0, 99_700).forEach(table::remove);

    int shift = Integer.numberOfLeadingZeros(table.buckets() - 1);
    Map<Integer, Long> chains =
        kept.stream().collect(groupingBy(entry -> entry.hash() >>> shift, counting()));
    assertThat(chains.values()).allMatch(length -> length <= 8);
    table.verify();
  }

  @Test
  void returnsToItsFirstSizeIfAllEntriesAreRemovedInTheOrderOfTheirHashes() {
    int firstSize = table.buckets();

    addInTheOrderOfTheirHashes(100_000).forEach(table::remove);

    assertThat(table.buckets()).isEqualTo(firstSize);
  }

  private List<Entry<Key, Integer>> addInTheOrderOfTheirHashes(int count) {
    int distance = Integer.divideUnsigned(-1, count);
    return IntStream.range(0, count).mapToObj(i -> add("key" + i, i * distance)).toList();
  }

  @Seeds(5)
  @Tag("generated")
  void collectsEachLastingEntryOnceWhileItIsResized(SeededRandom random) {
    List<Entry<Key, Integer>> lasting = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      lasting.add(add("lasting" + i, random.nextInt()));
    }
    List<Entry<Key, Integer>> passing = new ArrayList<>();
    List<Entry<Key, Integer>> collected = new ArrayList<>();

    for (long position = 0; position != HashTable.END; ) {
      position = table.collect(position, collected);
      int wanted = random.nextBoolean() ? 0 : random.nextInt(4_000);
      while (passing.size() < wanted) {
        passing.add(add("passing" + passing.size(), random.nextInt()));
      }
      while (passing.size() > wanted) {
        table.remove(passing.removeLast());
      }
    }

    assertThat(collected)
        .filteredOn(entry -> entry.key.name.startsWith("lasting"))
        .containsExactlyInAnyOrderElementsOf(lasting);
    table.verify();
  }

  @Test
  void keepsYoungerEntriesBeforeOlderOnesWhileItGrows() {
    SplittableRandom random = new SplittableRandom(5);
    List<Entry<Key, Integer>> byAge = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      byAge.add(add("key" + i, random.nextInt(300) << 23));
      for (Entry<Key, Integer> entry : i % 50 == 0 ? byAge : List.<Entry<Key, Integer>>of()) {
        assertThat(entry.next == null || byAge.indexOf(entry.next) < byAge.indexOf(entry)).isTrue();
      }
    }

    table.verify();
    assertThat(byAge).allSatisfy(entry -> assertThat(find(entry)).isSameAs(entry));
  }

  /**
   * Fails if {@code find} believes a traversal that found nothing while the table grew: the
   * announcement is not looked at, or made after the first link has changed.
   */
  @Test
  void missesNoEntryWhileItGrowsAndShrinks() {
    int rounds = Tier.select(12, 60, 3_000);
    for (int round = 0; round < rounds; round++) {
      ReentrantLock roundLock = new ReentrantLock();
      HashTable<Integer, Integer> growing = new HashTable<>(roundLock, 1);
      int early = 64;
      for (int key = 0; key < early; key++) {
        growing.add(new Entry<>(key, key * 0x9E3779B9, key));
      }
      AtomicBoolean done = new AtomicBoolean();
      Background<Integer> reader =
          Background.run(() -> {
            int missed = 0;
            while (!done.get()) {
              for (int key = 0; key < early; key++) {
                missed += growing.find(key, key * 0x9E3779B9) == null ? 1 : 0;
              }
            }
            return missed;
          });
      List<Entry<Integer, Integer>> later =
          IntStream.range(early, 20_000)
              .mapToObj(key -> new Entry<>(key, key * 0x9E3779B9, key))
              .toList();
      later.forEach(entry -> runLocked(roundLock, () -> growing.add(entry)));
      later.forEach(entry -> runLocked(roundLock, () -> growing.remove(entry)));
      done.set(true);

      assertThat(reader.result()).as("false misses in round %d", round).isZero();
      growing.verify();
    }
  }

  private static void runLocked(ReentrantLock held, Runnable change) {
    held.lock();
    try {
      change.run();
    } finally {
      held.unlock();
    }
  }

  /**
   * Fails if {@code find} believes a traversal that began before the newcomer was there and came by
   * after its predecessor had gone.
   */
  @Test
  void findsAKeyWhoseEntryIsReplacedConcurrently() {
    HashTable<Object, Integer> replacing = new HashTable<>(lock, 100);
    Entry<Object, Integer> before = new Entry<>("key", 0x500, 1);
    Entry<Object, Integer> after = new Entry<>("key", 0x500, 2);
    AtomicBoolean replaced = new AtomicBoolean();
    replacing.add(before);
    replacing.add(
        new Entry<>(
            new Object() {
              @Override
              public boolean equals(
                  Object other) { // the traversal stands here when the writer comes
                if (replaced.compareAndSet(false, true)) {
                  replacing.add(after);
                  replacing.remove(before);
                }
                return this == other;
              }

              @Override
              public int hashCode() {
                return 0;
              }
            },
            0x500,
            0));

    assertThat(replacing.find("key", 0x500)).isSameAs(after);
  }

  /** Fails if {@code ClockNode.use} counts without a limit: the count runs into the hash. */
  @Test
  void concurrentAccessCountingDoesNotCorruptTheHash() {
    List<Entry<Key, Integer>> entries = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      entries.add(add("key" + i, i * 0x9E3779B9));
    }
    List<Background<Boolean>> users = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      users.add(
          Background.run(() -> {
            for (int n = 0; n < 2_000; n++) {
              entries.forEach(Entry::use);
            }
            return true;
          }));
    }

    assertThat(users).allSatisfy(user -> assertThat(user.result()).isTrue());
    assertThat(entries).allSatisfy(e -> assertThat(e.hash()).isEqualTo(e.key.hash & ~0xFF));
    assertThat(entries).allSatisfy(e -> assertThat(e.uses()).isEqualTo(3));
    table.verify();
  }

  /** Keys that share a hash with many others are found outside of their chain. */
  @Test
  void findsCollectsAndRemovesKeysOutsideOfTheirChain() {
    HashTable<Object, Integer> crowded = new HashTable<>(lock, 100);
    List<Entry<Object, Integer>> entries = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      assertThat(crowded.findUnderLock("key" + i, 0x500)).isNull(); // as before every addition
      entries.add(new Entry<>("key" + i, 0x500, i));
      crowded.add(entries.get(i));
    }
    crowded.verify();

    assertThat(entries).allMatch(entry -> crowded.find(entry.key, 0x500) == entry);
    List<Entry<Object, Integer>> collected = new ArrayList<>();
    for (long position = 0; position != HashTable.END; ) {
      position = crowded.collect(position, collected);
    }
    assertThat(collected).containsExactlyInAnyOrderElementsOf(entries);

    Entry<Object, Integer> replacement = new Entry<>("key99", 0x500, -1);
    crowded.add(replacement);
    assertThat(crowded.find("key99", 0x500)).isSameAs(replacement);
    assertThat(crowded.remove(entries.get(99))).isTrue();
    assertThat(crowded.remove(entries.get(99))).isFalse();
    crowded.verify();

    List<Entry<Object, Integer>> cleared = new ArrayList<>();
    crowded.clear(cleared::add);
    assertThat(cleared).hasSize(100);
    assertThat(crowded.find("key99", 0x500)).isNull();
    crowded.verify();
  }

  /**
   * Many keys pass through a small cache, and few of their hashes ever return. Fails if the table
   * keeps a map for each hash that once had too many keys.
   */
  @Test
  void keepsNothingForHashesWhoseKeysAreGone() {
    HashTable<Object, Integer> crowded = new HashTable<>(lock, 100);
    for (int hash = 1; hash <= 1_000; hash++) {
      List<Entry<Object, Integer>> entries = new ArrayList<>();
      for (int i = 0; i < 20; i++) {
        assertThat(crowded.findUnderLock("key" + i, hash << 8)).isNull();
        entries.add(new Entry<>("key" + i, hash << 8, i));
        crowded.add(entries.get(i));
      }
      assertThat(crowded.crowdedHashes()).isEqualTo(1);
      assertThat(crowded.findUnderLock("absent", hash << 8)).isNull();

      assertThat(entries).allMatch(crowded::remove);

      assertThat(crowded.crowdedHashes()).isZero();
    }
    crowded.verify();
  }

  @Test
  void removesAllEntriesAndVisitsEach() {
    add("a", 0x500);
    add("b", 0x600);
    List<String> visited = new ArrayList<>();

    table.clear(entry -> {
      assertThat(find(entry)).isNull();
      visited.add(entry.key.name);
    });

    assertThat(visited).containsExactlyInAnyOrder("a", "b");
    assertThat(table.size()).isZero();
    table.verify();
  }

  @Test
  void detectsARemovedEntryThatIsStillLinked() {
    add("a", 0x500).markRemoved();

    assertThatThrownBy(table::verify)
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("an entry that is gone, size=1, key=Key[name=a");
  }
}
