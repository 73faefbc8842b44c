package io.ashlar.storage.lsm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.ashlar.storage.log.StorageCodec;
import io.ashlar.storage.lsm.spi.PrefixExtractor;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Prefix filters save reads, and never change what a scan returns. */
class PrefixFilterTest extends InMemoryStoreFixture {
  private static final PrefixExtractor WITHOUT_LAST_BYTE = PrefixExtractor.withoutSuffix(1);

  private LsmStore open(PrefixExtractor extractor) {
    return LsmStore.open(directory, options().prefixExtractor(extractor).build());
  }

  @Test
  void aScanReadsNoDataBlockOfATableWithoutItsPrefix() {
    try (LsmStore store = open(WITHOUT_LAST_BYTE)) {
      writeTable(store, "a1", "z1");
      writeTable(store, "b1", "m1", "m2", "y1");
      writeTable(store, "c1", "x1");
      long blocksBefore = blocksRequested(store);

      assertThat(scan(store, "m")).containsExactly("m1", "m2");

      assertThat(store.stats().filterNegatives()).isEqualTo(2);
      assertThat(blocksRequested(store) - blocksBefore).isOne();
    }
  }

  /** Fails if a scan shows a key of another prefix, whose deletion is in a table that it skips. */
  @Test
  void keysOfALongerPrefixStayOutOfTheScan() {
    try (LsmStore store = open(WITHOUT_LAST_BYTE)) {
      writeTable(store, "aa", "ab1", "ab2", "ac");
      store.delete(bytes("ab1"));
      store.flush();

      assertThat(scan(store, "a")).containsExactly("aa", "ac");
      assertThat(scan(store, "ab")).containsExactly("ab2");
    }
  }

  @Test
  void aRangeTombstoneOfASkippedTableStillDeletes() {
    try (LsmStore store = open(WITHOUT_LAST_BYTE)) {
      writeTable(store, "m1", "m2");
      store.deleteRange(bytes("m2"), bytes("n"));
      writeTable(store, "a1", "z1");

      assertThat(scan(store, "m")).containsExactly("m1");
      assertThat(store.stats().filterNegatives()).isOne();
    }
  }

  /** Fails if a prefix is only in the filter of the partition in which it begins. */
  @Test
  void aScanThatBeginsInTheMiddleOfALongPrefixFindsItsKeys() {
    LsmOptions options =
        options().blockBytes(64).prefixExtractor(PrefixExtractor.fixedLength(1)).build();
    try (LsmStore store = LsmStore.open(directory, options)) {
      writeTable(store, IntStream.range(1000, 2000).mapToObj(i -> "m" + i).toArray(String[]::new));

      ReadOptions middle =
          ReadOptions.ofDefaults().exactPrefix(bytes("m")).from(bytes("m1500")).to(bytes("m1502"));

      assertThat(keys(store, middle)).containsExactly("m1500", "m1501");
    }
  }

  @Test
  void tablesOfAnotherRuleAreSearchedWithoutTheirFilter() {
    try (LsmStore store = open(PrefixExtractor.fixedLength(2))) {
      writeTable(store, "a1", "m1", "z1");
    }

    try (LsmStore store = open(WITHOUT_LAST_BYTE)) {
      assertThat(scan(store, "m")).containsExactly("m1");
    }
  }

  /** Fails if a prefix scan records a run as dead although a skipped table has a key in it. */
  @Test
  void aLongRunOfDeletionsDoesNotHideAKeyOfAnotherPrefix() {
    try (LsmStore store = open(WITHOUT_LAST_BYTE)) {
      writeTable(store, "ab1");
      for (int last = 0; last < 256; last++) {
        store.delete(new byte[] {'a', (byte) last});
      }

      assertThat(scan(store, "a")).isEmpty();

      assertThat(keys(store, ReadOptions.ofDefaults())).containsExactly("ab1");
    }
  }

  record Mixed(boolean flag, long id) {}

  record Named(String name, long id) {}

  record Timed(Instant time, long id) {}

  record Identified(UUID owner, long id) {}

  record Counted(int count, long id) {}

  record Dated(LocalDate date, long id) {}

  @Test
  void typedViewsUseTheFiltersWhateverTheTypeOfTheirFirstComponent() {
    try (LsmStore store = open(TypedStore.firstKeyComponent())) {
      assertScanSkipsATable(store, Mixed.class, true, id -> new Mixed(true, id));
      assertScanSkipsATable(store, Named.class, "a\0\1", id -> new Named("a\0\1", id));
      assertScanSkipsATable(store, Timed.class, now, id -> new Timed(now, id));
      assertScanSkipsATable(
          store, Identified.class, new UUID(1, 2), id -> new Identified(new UUID(1, 2), id));
      assertScanSkipsATable(store, Counted.class, 7, id -> new Counted(7, id));
      assertScanSkipsATable(
          store, Dated.class, LocalDate.EPOCH, id -> new Dated(LocalDate.EPOCH, id));
    }
  }

  private static <K extends Record> void assertScanSkipsATable(
      LsmStore store, Class<K> type, Object first, LongFunction<K> keys) {
    TypedStore<K, byte[]> view =
        store.typed(type.getSimpleName(), StorageCodec.recordKeys(type), StorageCodec.bytes());
    view.put(keys.apply(1), VALUE);
    view.put(keys.apply(2), VALUE);
    store.compact();
    store.put(new byte[0], VALUE); // These keys belong to no view, and span all of them.
    store.put(new byte[] {-1, -1}, VALUE);
    store.flush();
    long skippedBefore = store.stats().filterNegatives();

    try (Snapshot snapshot = store.snapshot()) {
      assertThat(view.at(snapshot).entriesWithPrefix(first)).hasSize(2);
      assertThat(view.at(snapshot).entriesWithPrefix(first, 2L)).hasSize(1);
    }

    assertThat(store.stats().filterNegatives() - skippedBefore)
        .as(type.getSimpleName())
        .isEqualTo(2);
  }

  @Test
  void anExactPrefixNeedsAnExtractor() {
    try (LsmStore store = LsmStore.open(directory, options().build())) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> scan(store, "a"))
          .withMessageContaining("LsmOptionsBuilder.prefixExtractor");
    }
  }

  @Test
  void theBuiltInExtractorsNeedAPositiveLength() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> PrefixExtractor.fixedLength(0))
        .withMessage("bytes=0, must be >= 1");
    assertThatIllegalArgumentException().isThrownBy(() -> PrefixExtractor.withoutSuffix(0));
    assertThat(PrefixExtractor.fixedLength(2).prefixLength(VALUE, 0, 1))
        .isEqualTo(PrefixExtractor.NO_PREFIX);
    assertThat(PrefixExtractor.withoutSuffix(2).prefixLength(VALUE, 0, 1))
        .isEqualTo(PrefixExtractor.NO_PREFIX);
  }

  private static long blocksRequested(LsmStore store) {
    return store.stats().cacheHits() + store.stats().cacheMisses();
  }

  private static void writeTable(LsmStore store, String... keys) {
    for (String key : keys) {
      store.put(bytes(key), VALUE);
    }
    store.flush();
  }

  private static List<String> scan(LsmStore store, String prefix) {
    return keys(store, ReadOptions.ofDefaults().exactPrefix(bytes(prefix)));
  }

  private static List<String> keys(LsmStore store, ReadOptions options) {
    List<String> keys = new ArrayList<>();
    try (LsmIterator iterator = store.iterator(options)) {
      for (iterator.seekToFirst(); iterator.isValid(); iterator.next()) {
        keys.add(new String(iterator.key(), UTF_8));
      }
    }
    return keys;
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }
}
