package io.ashlar.storage.lsm;

import static io.ashlar.storage.log.StorageCodec.doubles;
import static io.ashlar.storage.log.StorageCodec.ints;
import static io.ashlar.storage.log.StorageCodec.longs;
import static io.ashlar.storage.log.StorageCodec.recordKeys;
import static io.ashlar.storage.log.StorageCodec.recordValues;
import static io.ashlar.storage.log.StorageCodec.strings;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import io.ashlar.conventions.FormatSample;
import io.ashlar.network.codec.Default;
import io.ashlar.storage.lsm.spi.CompressionCodec;
import io.ashlar.storage.lsm.spi.KeyComparator;
import io.ashlar.storage.lsm.spi.MergeOperator;
import io.ashlar.storage.lsm.spi.PrefixExtractor;
import io.ashlar.testkit.files.CrashFileSystem;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads data that an earlier build has written; see {@code docs/compatibility.md}. */
class FormatSamplesTest {
  private static final String FEATURES = "features-cb6c7eed1.zip";
  private static final Instant WRITTEN = Instant.parse("2026-01-01T00:00:00Z");
  private static final Instant EXPIRY = WRITTEN.plusMillis(3_600_123);

  /** The key prefixes of the changes in a compacted table, in a flushed one, and in the log. */
  private static final List<String> PLACES = List.of("cmp/", "tbl/", "log/");

  private static final MergeOperator APPEND =
      new MergeOperator() {
        @Override
        public String name() {
          return "append";
        }

        @Override
        public byte[] merge(byte[] key, byte[] older, byte[] newer) {
          return older == null ? newer : bytes(text(older) + text(newer));
        }
      };

  private static final KeyComparator DESCENDING =
      new KeyComparator() {
        @Override
        public String name() {
          return "descending";
        }

        @Override
        public int compare(byte[] a, int aOffset, int aLength, byte[] b, int bOffset, int bLength) {
          return KeyComparator.bytewise().compare(b, bOffset, bLength, a, aOffset, aLength);
        }
      };

  record OrderKey(String customer, long number) {}

  record Order(String item, int count) {}

  record NewerOrder(String item, int count, @Default("1") int boxes) {}

  @TempDir Path directory;

  @Test
  void readsTheManifestTheTablesAndTheirTombstones() throws Exception {
    FormatSample.extract("store-0.1.zip", directory, this::record);

    try (LsmStore store = LsmStore.open(directory)) {
      store.verify();
      for (int i = 1_000; i < 2_000; i++) {
        boolean isDeleted = i == 1_007 || i >= 1_900;
        assertThat(store.get(bytes("key " + i))).isEqualTo(isDeleted ? null : bytes("value " + i));
      }
      assertThat(store.get(bytes("last"))).isEqualTo(bytes("after the flush"));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"uncompressed", "lz4", "zstd"})
  void everyKindOfEntryKeepsItsMeaning(String compression) throws Exception {
    FormatSample.extract(FEATURES, directory, this::recordFeatures);

    assertFeatures(directory.resolve(compression));
  }

  @Test
  void restoresABackupWithEveryKindOfEntry() throws Exception {
    FormatSample.extract(FEATURES, directory, this::recordFeatures);

    LsmStore.restore(directory.resolve("backup"), directory.resolve("restored"));

    assertFeatures(directory.resolve("restored"));
  }

  @Test
  void readsTheTablesOfAnotherComparator() throws Exception {
    FormatSample.extract(FEATURES, directory, this::recordFeatures);
    Path folder = directory.resolve("descending");

    assertThatThrownBy(() -> LsmStore.open(folder)).hasMessageContaining("descending");
    try (LsmStore store =
        LsmStore.open(folder, LsmOptions.builder().comparator(DESCENDING).build())) {
      assertThat(scan(store, ReadOptions.ofDefaults()))
          .containsExactly("key 3=c", "key 2=b", "key 1=a");
      assertThat(store.get(bytes("key 2"))).isEqualTo(bytes("b"));
    }
  }

  @Test
  void viewsAcceptOnlyTheCodecsInTheirNotes() throws Exception {
    record SwappedKey(String number, long customer) {}
    FormatSample.extract("codec-notes-aa005f1c8.zip", directory, this::recordNotes);

    try (LsmStore store = LsmStore.open(directory)) {
      assertThat(store.typed("counts", ints(), longs()).get(1)).isEqualTo(2);
      assertThat(store.typed("names", doubles(), strings()).get(0.5)).isEqualTo("half");
      assertThat(orders(store).get(new OrderKey("ann", 1))).isEqualTo(new Order("tea", 2));
      assertThat(scan(store, ReadOptions.ofDefaults())).as("without the notes").hasSize(3);
      assertThatIllegalArgumentException()
          .isThrownBy(() -> store.typed("counts", ints(), doubles()).get(1))
          .withMessageContaining("as longs, not as doubles");
      assertThatIllegalArgumentException()
          .isThrownBy(
              () -> store.typed("orders", recordKeys(SwappedKey.class), strings()).isEmpty())
          .withMessageContaining("'number' as component 2");
    }
  }

  private static void assertFeatures(Path folder) {
    try (LsmStore store = LsmStore.open(folder, optionsAt(EXPIRY).readOnly(true).build())) {
      assertThat(store.get(bytes("only/in its table"))).isNull();
      for (String place : PLACES) {
        assertThat(store.get(bytes(place + "expiring"))).isNull();
        assertThat(store.get(bytes(place + "value"))).isEqualTo(bytes("new"));
      }
    }
    try (LsmStore store = LsmStore.open(folder, optionsAt(EXPIRY.minusMillis(1)).build())) {
      store.verify();
      assertEntriesBeforeTheExpiry(store);
      assertThat(store.get(bytes("row/1000 is absent"))).isNull();
      assertThat(store.stats().filterNegatives()).isPositive();

      // A compaction relies on the stored sequence numbers, and on the tables' expiry times.
      store.put(bytes("row/1000"), bytes("rewritten"));
      store.compact();
      assertThat(store.get(bytes("row/1000"))).isEqualTo(bytes("rewritten"));
      assertEntriesBeforeTheExpiry(store);
    }
  }

  private static void assertEntriesBeforeTheExpiry(LsmStore store) {
    for (String place : PLACES) {
      assertThat(scan(store, ReadOptions.ofDefaults().exactPrefix(bytes(place))))
          .containsExactly(
              place + "empty=",
              place + "expiring=new",
              place + "merged=old+1+2",
              place + "range 1=old",
              place + "range 4=old",
              place + "value=new");
      assertThat(store.get(bytes(place + "merged"))).isEqualTo(bytes("old+1+2"));
      assertThat(store.get(bytes(place + "range 2"))).isNull();
    }
    for (int i = 1_001; i < 1_300; i++) {
      assertThat(store.get(bytes("row/" + i))).isEqualTo(bytes(("row " + i).repeat(8)));
    }
    assertThat(store.get(bytes("only/in its table"))).isEqualTo(bytes("expiring"));
    assertThat(store.get(bytes("large"))).isEqualTo(bytes("large".repeat(14_000)));
    assertThat(orders(store).entriesWithPrefix("ann").stream())
        .containsExactly(
            entry(new OrderKey("ann", -1), new Order("nuts", 5)),
            entry(new OrderKey("ann", 1), new Order("tea", 2)));
  }

  private static List<String> scan(LsmStore store, ReadOptions range) {
    List<String> found = new ArrayList<>();
    try (LsmIterator entries = store.iterator(range)) {
      for (entries.seekToFirst(); entries.isValid(); entries.next()) {
        found.add(text(entries.key()) + "=" + text(entries.value()));
      }
    }
    return found;
  }

  private void record() throws Exception {
    try (LsmStore store = LsmStore.open(directory)) {
      for (int i = 1_000; i < 2_000; i++) {
        store.put(bytes("key " + i), bytes("value " + i));
      }
      store.compact();
      store.delete(bytes("key 1007"));
      store.deletePrefix(bytes("key 19"));
      store.flush();
      store.put(bytes("last"), bytes("after the flush"));
    }
  }

  private void recordFeatures() {
    recordStore("uncompressed", Compression.none());
    recordStore("lz4", Compression.lz4());
    recordStore("zstd", Compression.zstd(3));
    Path original = CrashFileSystem.create().getPath("/store");
    try (LsmStore store = LsmStore.open(original, optionsAt(WRITTEN).build())) {
      writeFeatures(store);
      store.backup(directory.resolve("backup"));
    }
    LsmOptions descending = LsmOptions.builder().comparator(DESCENDING).build();
    try (LsmStore store = LsmStore.open(directory.resolve("descending"), descending)) {
      store.put(bytes("key 1"), bytes("a"));
      store.put(bytes("key 2"), bytes("b"));
      store.put(bytes("key 3"), bytes("c"));
      store.flush();
    }
  }

  private void recordStore(String folder, CompressionCodec compression) {
    // Small blocks give the table several partitions.
    LsmOptions options = optionsAt(WRITTEN).compression(compression).blockBytes(128).build();
    try (LsmStore store = LsmStore.open(directory.resolve(folder), options)) {
      writeFeatures(store);
    }
  }

  private static void writeFeatures(LsmStore store) {
    for (int i = 1_000; i < 1_300; i++) {
      store.put(bytes("row/" + i), bytes(("row " + i).repeat(8)));
    }
    store.put(bytes("large"), bytes("large".repeat(14_000)));
    for (String place : PLACES) {
      Stream.of(
              "value", "deleted", "expiring", "merged", "range 1", "range 2", "range 3", "range 4")
          .forEach(key -> store.put(bytes(place + key), bytes("old")));
    }
    orders(store).put(new OrderKey("ann", 1), new Order("tea", 2));
    orders(store).put(new OrderKey("anna", 0), new Order("jam", 1));
    store.flush();
    store.write(changes("cmp/"));
    store.compact();
    store.put(bytes("only/in its table"), bytes("expiring"), Duration.between(WRITTEN, EXPIRY));
    store.flush();
    store.write(changes("tbl/"));
    store.flush();
    store.write(changes("log/"));
    orders(store).put(new OrderKey("ann", -1), new Order("nuts", 5));
  }

  private static WriteBatch changes(String place) {
    return new WriteBatch()
        .put(bytes(place + "value"), bytes("new"))
        .put(bytes(place + "empty"), new byte[0])
        .put(bytes(place + "expiring"), bytes("new"), EXPIRY)
        .delete(bytes(place + "deleted"))
        .deleteRange(bytes(place + "range 2"), bytes(place + "range 4"))
        .merge(bytes(place + "merged"), bytes("+1"))
        .merge(bytes(place + "merged"), bytes("+2"));
  }

  @Test
  void notedVersionProtectsAFieldThatDiffersFromItsDefault() throws Exception {
    FormatSample.extract("type-versions-0214a2c48.zip", directory, this::recordVersions);

    try (LsmStore store = LsmStore.open(directory)) {
      var orders = store.typed("orders", strings(), recordValues(Order.class));

      orders.put("default", new Order("tea", 3));
      assertThatIllegalStateException()
          .isThrownBy(() -> orders.put("other", new Order("tea", 3)))
          .withMessageContaining("erase boxes");
    }
  }

  private void recordVersions() {
    try (LsmStore store = LsmStore.open(directory)) {
      var orders = store.typed("orders", strings(), recordValues(NewerOrder.class));
      orders.put("default", new NewerOrder("tea", 2, 1));
      orders.put("other", new NewerOrder("tea", 2, 0));
    }
  }

  private void recordNotes() {
    try (LsmStore store = LsmStore.open(directory)) {
      store.typed("counts", ints(), longs()).put(1, 2L);
      store.typed("names", doubles(), strings()).put(0.5, "half");
      store.flush();
      orders(store).put(new OrderKey("ann", 1), new Order("tea", 2));
    }
  }

  private static LsmOptionsBuilder optionsAt(Instant now) {
    return LsmOptions.builder()
        .clock(InstantSource.fixed(now))
        .mergeOperator(APPEND)
        .prefixExtractor(PrefixExtractor.fixedLength(4));
  }

  private static TypedStore<OrderKey, Order> orders(LsmStore store) {
    return store.typed("orders", recordKeys(OrderKey.class), recordValues(Order.class));
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  private static String text(byte[] bytes) {
    return new String(bytes, UTF_8);
  }
}
