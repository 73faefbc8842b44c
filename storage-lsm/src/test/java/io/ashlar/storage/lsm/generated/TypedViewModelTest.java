package io.ashlar.storage.lsm.generated;

import static io.ashlar.storage.log.StorageCodec.strings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.ashlar.storage.log.Scan;
import io.ashlar.storage.log.SortedEntries;
import io.ashlar.storage.log.StorageCodec;
import io.ashlar.storage.lsm.CountingOrder;
import io.ashlar.storage.lsm.LsmOptions;
import io.ashlar.storage.lsm.LsmOptionsBuilder;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.storage.lsm.Snapshot;
import io.ashlar.storage.lsm.TypedCursor;
import io.ashlar.storage.lsm.TypedReader;
import io.ashlar.storage.lsm.TypedStore;
import io.ashlar.storage.lsm.WriteBatch;
import io.ashlar.storage.lsm.spi.PrefixExtractor;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import io.ashlar.testkit.random.Weight;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each typed view behaves like a sorted map of its own, whatever happens to the others. */
@Tag("generated")
class TypedViewModelTest {
  private record Key(String group, int number) {}

  private static final StorageCodec<Key> KEYS = StorageCodec.recordKeys(Key.class);
  private static final Comparator<Key> ORDER =
      Comparator.comparing(Key::group).thenComparingInt(Key::number);

  /** Names and groups are prefixes of each other, or adjacent. */
  private static final List<String> NAMES = List.of("a", "b", "aa");

  private static final List<String> GROUPS = List.of("", "ann", "ann\0", "anna");

  private enum BatchWrite {
    DELETE_RANGE,
    DELETE_PREFIX,
    @Weight(18)
    PUT_EXPIRED,
    @Weight(20)
    DELETE,
    @Weight(360)
    PUT
  }

  private enum Write {
    CLEAR,
    @Weight(2)
    DELETE_RANGE,
    @Weight(2)
    DELETE_GROUP,
    @Weight(4)
    DELETE_KEY_AS_PREFIX,
    @Weight(4)
    DELETE,
    @Weight(6)
    PUT_IF_ABSENT,
    @Weight(6)
    UPDATE,
    @Weight(4)
    COMPARE_AND_SET,
    @Weight(6)
    MERGE,
    @Weight(4)
    PUT_WITH_EXPIRY,
    @Weight(6)
    PUT
  }

  private final CrashFileSystem disk = CrashFileSystem.create();
  private final LsmOptionsBuilder options =
      LsmOptions.builder()
          .memTableBytes(16 << 10)
          .mergeOperator(StoreModel.APPEND)
          .executor(Runnable::run);
  private final Map<String, NavigableMap<Key, String>> model = new HashMap<>();
  private SeededRandom random = SeededRandom.of(0);

  private LsmStore open(String name) {
    // Results must not depend on the extractor, which changes between openings.
    options.prefixExtractor(
        random.nextInt(3) == 0 ? PrefixExtractor.withoutSuffix(1) : TypedStore.firstKeyComponent());
    return LsmStore.open(disk.getPath("/" + name), options.build());
  }

  private static TypedStore<Key, String> view(LsmStore store, String name) {
    return store.typed(name, KEYS, strings());
  }

  @Seeds(value = 500, longTier = 10, quick = 2)
  void viewsAgreeWithSortedMaps(SeededRandom seeded) {
    random = seeded;
    NAMES.forEach(name -> model.put(name, new TreeMap<>(ORDER)));
    for (int run = 0; run < 3; run++) {
      try (LsmStore store = open("store")) {
        store.put(strings().encode("raw"), new byte[] {1});
        for (int step = 0; step < 25; step++) {
          String name = any(NAMES);
          NavigableMap<Key, String> before = new TreeMap<>(model.get(name));
          try (Snapshot snapshot = store.snapshot()) {
            writeBatch(store);
            for (int i = 0; i < 4; i++) {
              writeOne(store, view(store, any(NAMES)));
            }
            verify(view(store, name).at(snapshot), before);
          }
          scanWhileWriting(store, view(store, name));
          NAMES.forEach(each -> verify(view(store, each), model.get(each)));
        }
        assertThat(store.get(strings().encode("raw"))).containsExactly(1);
        assertThat(store.stats().iteratorBytes()).isZero();
      }
    }
  }

  /** A live scan returns the entries of its start, whatever is written meanwhile. */
  private void scanWhileWriting(LsmStore store, TypedStore<Key, String> view) {
    NavigableMap<Key, String> atStart = new TreeMap<>(model.get(view.name()));
    boolean ascends = random.nextBoolean();
    Scan<Key, String> scan = ascends ? view.entries() : view.entries().descending();
    List<Map.Entry<Key, String>> seen = new ArrayList<>();
    Consumer<Map.Entry<Key, String>> action =
        entry -> {
          seen.add(entry);
          if (random.nextInt(40) == 0) {
            writeOne(store, view);
          } else if (random.nextInt(200) == 0) {
            writeBatch(store);
          }
        };
    switch (random.nextInt(3)) {
      case 0 -> scan.forEach(action);
      case 1 -> scan.stream().forEach(action);
      default -> scan.stream().limit(atStart.size() + 1L).forEach(action);
    }
    assertThat(seen)
        .isEqualTo(List.copyOf((ascends ? atStart : atStart.descendingMap()).entrySet()));
    if (!view.isEmpty()) { // Scans that end with an exception must release their moment too.
      assertThatThrownBy(() -> scan.forEach(entry -> entry.setValue("")))
          .isInstanceOf(UnsupportedOperationException.class);
      assertThatThrownBy(() -> scan.stream().anyMatch(entry -> entry.setValue("") == null))
          .isInstanceOf(UnsupportedOperationException.class);
    }
  }

  private void writeBatch(LsmStore store) {
    WriteBatch batch = new WriteBatch();
    for (int left = random.nextInt(200); left > 0; left--) {
      TypedStore<Key, String> view = view(store, any(NAMES));
      NavigableMap<Key, String> expected = model.get(view.name());
      Key key = key();
      switch (Choices.sample(random, BatchWrite.class)) {
        case DELETE_RANGE -> {
          Key from = bound();
          Key to = bound();
          batch.deleteRange(view, from, to);
          expected.keySet().removeIf(within(from, to));
        }
        case DELETE_PREFIX -> {
          batch.deletePrefix(view, key.group);
          expected.keySet().removeIf(inGroupOf(key));
        }
        case PUT_EXPIRED -> {
          batch.put(view, key, "expired", Instant.EPOCH);
          expected.remove(key);
        }
        case DELETE -> {
          batch.delete(view, key);
          expected.remove(key);
        }
        case PUT -> {
          String value = "v" + random.nextInt(400);
          batch.put(view, key, value);
          expected.put(key, value);
        }
      }
    }
    store.write(batch);
  }

  private void writeOne(LsmStore store, TypedStore<Key, String> view) {
    NavigableMap<Key, String> expected = model.get(view.name());
    Key key = key();
    String value = "w" + random.nextInt(100);
    switch (Choices.sample(random, Write.class)) {
      case CLEAR -> {
        view.clear();
        expected.clear();
      }
      case DELETE_RANGE -> {
        Key from = bound();
        Key to = bound();
        view.deleteRange(from, to);
        expected.keySet().removeIf(within(from, to));
      }
      case DELETE_GROUP -> {
        view.deletePrefix(key.group);
        expected.keySet().removeIf(inGroupOf(key));
      }
      case DELETE_KEY_AS_PREFIX -> {
        view.deletePrefix(key.group, key.number);
        expected.remove(key);
      }
      case DELETE -> {
        view.delete(key);
        expected.remove(key);
      }
      case PUT_IF_ABSENT ->
          assertThat(view.putIfAbsent(key, value))
              .isEqualTo(expected.putIfAbsent(key, value) == null);
      case COMPARE_AND_SET -> {
        String guess = random.nextBoolean() ? expected.getOrDefault(key, "") : "wrong";
        assertThat(view.compareAndSet(key, guess, value))
            .isEqualTo(expected.replace(key, guess, value));
      }
      case UPDATE ->
          assertThat(view.update(key, old -> old == null ? value : null))
              .isEqualTo(expected.compute(key, (same, old) -> old == null ? value : null));
      case MERGE -> {
        store.merge(view.rawKey(key), strings().encode(value));
        expected.merge(key, value, String::concat);
      }
      case PUT_WITH_EXPIRY -> {
        view.put(key, value, Duration.ofDays(1));
        expected.put(key, value);
      }
      case PUT -> {
        view.put(key, value);
        expected.put(key, value);
      }
    }
  }

  private void verify(TypedStore<Key, String> view, NavigableMap<Key, String> expected) {
    Key key = key();
    Key from = bound();
    Key to = bound();
    assertThat(view.getOrDefault(key, "none")).isEqualTo(expected.getOrDefault(key, "none"));
    assertThat(view.containsKey(key)).isEqualTo(expected.containsKey(key));
    assertThat(view.getOrDefault(key, null)).isEqualTo(expected.get(key));
    assertThat(view.isEmpty()).isEqualTo(expected.isEmpty());
    verify(view.entries(from, to), filter(expected, within(from, to)));
    verify(view.entriesWithPrefix(key.group), filter(expected, inGroupOf(key)));
    assertThat(view.entries().stream().findFirst()) // An abandoned scan.
        .isEqualTo(expected.entrySet().stream().findFirst());
    verify(view.cursor(from, to), filter(expected, within(from, to)));
    verify(view.cursorWithPrefix(key.group), filter(expected, inGroupOf(key)));
    List<Map.Entry<Key, String>> all = new ArrayList<>();
    view.forEach((each, value) -> all.add(Map.entry(each, value)));
    assertThat(all).isEqualTo(List.copyOf(expected.entrySet()));
  }

  private void verify(TypedReader<Key, String> reader, NavigableMap<Key, String> expected) {
    Key key = key();
    Key from = bound();
    Key to = bound();
    NavigableMap<Key, String> range = filter(expected, within(from, to));
    NavigableMap<Key, String> group = filter(expected, inGroupOf(key));
    assertThat(reader.getOrDefault(key, "none")).isEqualTo(expected.getOrDefault(key, "none"));
    assertThat(reader.containsKey(key)).isEqualTo(expected.containsKey(key));
    assertThat(reader.getOrDefault(key, null)).isEqualTo(expected.get(key));
    assertThat(reader.isEmpty()).isEqualTo(expected.isEmpty());
    verify(reader.entries(), expected);
    verify(reader.entries(from, to), range);
    verify(reader.entriesWithPrefix(key.group), group);
    assertThat(reader.entries().iterator().hasNext()) // An abandoned loop.
        .isEqualTo(!expected.isEmpty());
    Map<Key, String> all = new HashMap<>();
    reader.forEach(all::put);
    assertThat(all).isEqualTo(new HashMap<>(expected));
    verify(reader.cursor(from, to), range);
    verify(reader.cursorWithPrefix(key.group), group);
  }

  private static void verify(Scan<Key, String> scan, NavigableMap<Key, String> expected) {
    assertThat(scan.stream().toList()).isEqualTo(List.copyOf(expected.entrySet()));
    assertThat(scan.descending().stream().toList())
        .isEqualTo(List.copyOf(expected.descendingMap().entrySet()));
    assertThat(scan.descending().stream().findFirst().orElse(null)).isEqualTo(expected.lastEntry());
  }

  private static void verify(
      SortedEntries<Key, String> entries, NavigableMap<Key, String> expected) {
    assertThat(entries.stream().toList()).isEqualTo(List.copyOf(expected.entrySet()));
    assertThat(entries.descending().stream().toList())
        .isEqualTo(List.copyOf(expected.descendingMap().entrySet()));
    assertThat(entries.descending().stream().findFirst().orElse(null))
        .isEqualTo(expected.lastEntry());
  }

  private void verify(TypedCursor<Key, String> cursor, NavigableMap<Key, String> expected) {
    try (cursor) {
      List<Map.Entry<Key, String>> entries = new ArrayList<>();
      for (cursor.seekToLast(); cursor.isValid(); cursor.prev()) {
        entries.add(Map.entry(cursor.key(), cursor.value()));
      }
      Collections.reverse(entries);
      assertThat(entries).isEqualTo(List.copyOf(expected.entrySet()));
      Key target = key();
      cursor.seek(target);
      assertThat(cursor.isValid() ? cursor.key() : null).isEqualTo(expected.ceilingKey(target));
      cursor.seekForPrev(target);
      assertThat(cursor.isValid() ? cursor.key() : null).isEqualTo(expected.floorKey(target));
    }
  }

  private static NavigableMap<Key, String> filter(
      NavigableMap<Key, String> entries, Predicate<Key> included) {
    NavigableMap<Key, String> result = new TreeMap<>(entries);
    result.keySet().removeIf(included.negate());
    return result;
  }

  private static Predicate<Key> within(Key from, Key to) {
    return key ->
        (from == null || ORDER.compare(from, key) <= 0)
            && (to == null || ORDER.compare(key, to) < 0);
  }

  private static Predicate<Key> inGroupOf(Key member) {
    return key -> key.group.equals(member.group);
  }

  private Key key() {
    return new Key(any(GROUPS), random.nextInt(-30, 30));
  }

  private Key bound() {
    return random.nextInt(4) == 0 ? null : key();
  }

  private String any(List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  @Test
  void concurrentCompareAndSetLosesNoIncrementOfValuesWithoutEquals() {
    try (LsmStore store = open("store")) {
      TypedStore<String, byte[]> counters = store.typed("a", strings(), StorageCodec.bytes());
      counters.put("k", new byte[1]);

      IntStream.range(0, 100)
          .parallel()
          .forEach(i -> {
            byte[] seen;
            do {
              seen = counters.get("k");
            } while (!counters.compareAndSet("k", seen, new byte[] {(byte) (seen[0] + 1)}));
          });

      assertThat(counters.get("k")).containsExactly(100);
    }
  }

  @Test
  void storeWithACustomComparatorHasNoViews() {
    options.comparator(new CountingOrder());
    try (LsmStore store = open("store")) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> view(store, "a"))
          .withMessageStartingWith("a typed view needs the default comparator");
    }
  }

  @Test
  void viewIsRejectedWithABatchOrSnapshotOfAnotherStore() {
    try (LsmStore one = open("one");
        LsmStore other = open("other");
        Snapshot snapshot = other.snapshot()) {
      Key key = new Key("ann", 1);
      WriteBatch batch = new WriteBatch().put(view(one, "a"), key, "value");

      assertThatIllegalArgumentException().isThrownBy(() -> other.write(batch));
      assertThatIllegalArgumentException().isThrownBy(() -> batch.delete(view(other, "a"), key));
      assertThatIllegalArgumentException().isThrownBy(() -> view(one, "a").at(snapshot));
      batch.clear();
      other.write(batch.delete(view(other, "a"), key));
    }
  }

  @Test
  void batchIsRejectedIfOtherCodecsHaveWrittenItsViewMeanwhile() {
    try (LsmStore store = open("store")) {
      TypedStore<String, Long> longs = store.typed("a", strings(), StorageCodec.longs());
      TypedStore<String, Double> doubles = store.typed("a", strings(), StorageCodec.doubles());
      WriteBatch late = new WriteBatch().put(doubles, "salt", 0.5);

      longs.put("tea", 100L);

      assertThatIllegalArgumentException().isThrownBy(() -> store.write(late));
      assertThat(longs.entries().stream()).containsExactly(Map.entry("tea", 100L));
    }
  }

  @Test
  void batchThatClearsAViewCanRefillItWithOtherBytes() {
    try (LsmStore store = open("store")) {
      store.typed("a", strings(), StorageCodec.longs()).put("tea", 100L);
      TypedStore<String, byte[]> raw = store.typed("a", strings(), StorageCodec.bytes());
      raw.put("rice", new byte[8]);

      store.write(
          new WriteBatch()
              .deleteRange(raw, null, null)
              .put(raw, "tea", StorageCodec.doubles().encode(0.5)));

      assertThat(store.typed("a", strings(), StorageCodec.doubles()).get("tea")).isEqualTo(0.5);
    }
  }

  @Test
  void batchCanMixCodecsOnlyInAViewWithEntriesButWithoutANote() {
    try (LsmStore store = open("store")) {
      TypedStore<String, Long> numbers = store.typed("a", strings(), StorageCodec.longs());
      TypedStore<String, String> texts = store.typed("a", strings(), strings());
      WriteBatch mixed = new WriteBatch().put(numbers, "version", 1L).put(texts, "owner", "ann");
      assertThatIllegalArgumentException().isThrownBy(() -> store.write(mixed));

      store
          .typed("a", StorageCodec.bytes(), StorageCodec.bytes())
          .put(new byte[] {'x'}, new byte[0]);
      store.write(mixed);

      assertThat(texts.get("owner")).isEqualTo("ann");
    }
  }

  @Test
  void entriesEndWithTheirSnapshot() {
    try (LsmStore store = open("store")) {
      view(store, "a").put(new Key("ann", 1), "value");
      Iterator<Map.Entry<Key, String>> entries;
      try (Snapshot snapshot = store.snapshot()) {
        entries = view(store, "a").at(snapshot).entries().iterator();
        assertThat(entries.hasNext()).isTrue();
      }

      assertThatIllegalStateException().isThrownBy(entries::next);
    }
  }

  @Test
  void rawKeyHasTheDocumentedFormatAndTheNameIsLimited() {
    try (LsmStore store = open("store")) {
      assertThat(store.typed("ab", strings(), strings()).rawKey("c"))
          .containsExactly(0xFF, 2, 'a', 'b', 'c');
      assertThatIllegalArgumentException().isThrownBy(() -> view(store, ""));
      assertThatIllegalArgumentException().isThrownBy(() -> view(store, "x".repeat(255)));
    }
  }
}
