package io.ashlar.storage.lsm.table;

import static io.ashlar.storage.lsm.table.SampleEntry.put;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.ashlar.storage.log.file.AppendableFile;
import io.ashlar.storage.lsm.cache.BlockCache;
import io.ashlar.storage.lsm.entry.Cursor;
import io.ashlar.storage.lsm.entry.KeyHash;
import io.ashlar.storage.lsm.entry.RangeTombstone;
import io.ashlar.storage.lsm.entry.Trailer;
import io.ashlar.storage.lsm.spi.KeyComparator;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a table promises, one example a promise. */
class TableTest {
  private static final KeyComparator ORDER = KeyComparator.bytewise();
  private static final TableOptions OPTIONS = SampleTable.options();

  @TempDir private Path directory;

  @Test
  void findsWhatWasWritten() {
    Path path = directory.resolve("table");
    SampleTable.write(path, OPTIONS, List.of(put("apple", 1, "red"), put("pear", 2, "green")));

    try (TableReader table = SampleTable.open(path, OPTIONS)) {
      assertThat(get(table, "pear", 9)).isEqualTo(put("pear", 2, "green"));
      assertThat(get(table, "peach", 9)).isNull();
    }
  }

  @Test
  void findsTheNewestVersionThatTheReaderSees() {
    Path path = directory.resolve("table");
    SampleTable.write(path, OPTIONS, List.of(put("a", 7, "new"), put("a", 3, "old")));

    try (TableReader table = SampleTable.open(path, OPTIONS)) {
      assertThat(get(table, "a", 7)).isEqualTo(put("a", 7, "new"));
      assertThat(get(table, "a", 6)).isEqualTo(put("a", 3, "old"));
      assertThat(get(table, "a", 2)).isNull();
    }
  }

  /** Fails if {@code TableReader.get} does not go on to the next block. */
  @Test
  void findsAnOldVersionInABlockBehindTheNewOnes() {
    Path path = directory.resolve("table");
    List<SampleEntry> entries = new ArrayList<>(List.of(put("a", 1, "first")));
    for (int sequence = 1000; sequence > 0; sequence--) {
      entries.add(put("k", sequence, "value of " + sequence));
    }
    entries.add(put("z", 1, "last"));
    SampleTable.write(path, OPTIONS.withBlockBytes(64), entries);

    try (TableReader table = SampleTable.open(path, OPTIONS)) {
      for (int sequence = 1; sequence <= 1000; sequence++) {
        assertThat(get(table, "k", sequence)).isEqualTo(put("k", sequence, "value of " + sequence));
      }
      assertThat(get(table, "k", 0)).isNull();
      assertThat(get(table, "z", 1)).isNotNull();
    }
  }

  @Test
  void iteratesInBothDirections() {
    Path path = directory.resolve("table");
    SampleEntry a = put("a", 1, "1");
    SampleEntry b = put("b", 2, "2");
    SampleTable.write(path, OPTIONS, List.of(a, b));

    try (TableReader table = SampleTable.open(path, OPTIONS)) {
      Cursor cursor = table.cursor(ReadPurpose.QUERY);
      assertThat(cursor.isValid()).isFalse();

      cursor.seekToFirst();
      assertThat(SampleEntry.at(cursor)).isEqualTo(a);
      cursor.next();
      assertThat(SampleEntry.at(cursor)).isEqualTo(b);
      cursor.previous();
      assertThat(SampleEntry.at(cursor)).isEqualTo(a);
      cursor.previous();
      assertThat(cursor.isValid()).isFalse();
    }
  }

  /**
   * Pitfall: signed comparison of bytes. Fails if {@code Block.scanAfterRestart} compares signed
   * bytes.
   */
  @Test
  void ordersBytesAsUnsigned() {
    Path path = directory.resolve("table");
    List<SampleEntry> entries = new ArrayList<>();
    for (int first : new int[] {0x00, 0x7F, 0x80, 0xFF}) {
      byte[] key = {(byte) first};
      entries.add(new SampleEntry(key, Trailer.of(1, Trailer.PUT), key));
    }

    SampleTable.write(path, OPTIONS, entries);

    try (TableReader table = SampleTable.open(path, OPTIONS)) {
      for (SampleEntry entry : entries) {
        assertThat(SampleTable.get(table, ORDER, entry.key(), 1)).isEqualTo(entry);
      }
    }
  }

  /**
   * Pitfall: a Bloom filter over the internal key, which includes the sequence number, misses
   * always. Fails if {@code TableWriter} hashes more than the user's key.
   */
  @Test
  void filterIgnoresSequenceNumbers() {
    Path path = directory.resolve("table");
    SampleTable.write(path, OPTIONS, List.of(put("a", 7, ""), put("a", 3, ""), put("b", 5, "")));

    try (TableReader table = SampleTable.open(path, OPTIONS)) {
      assertThat(mayContain(table, "a")).isTrue();
      assertThat(mayContain(table, "b")).isTrue();
      assertThat(get(table, "a", Trailer.MAX_SEQUENCE)).isNotNull();
    }
  }

  /** Pitfall: a filter that says no must not hide the file's deletions of ranges. */
  @Test
  void returnsRangeTombstonesRegardlessOfTheFilter() {
    Path path = directory.resolve("table");
    RangeTombstone range = new RangeTombstone(bytes("b"), bytes("x"), 8);

    TableSummary summary = SampleTable.write(path, OPTIONS, List.of(put("c", 5, "")), range);

    try (TableReader table = SampleTable.open(path, OPTIONS)) {
      assertThat(mayContain(table, "d")).isFalse();
      assertThat(table.rangeTombstones())
          .singleElement()
          .satisfies(read -> {
            assertThat(read.from()).isEqualTo(bytes("b"));
            assertThat(read.to()).isEqualTo(bytes("x"));
            assertThat(read.sequence()).isEqualTo(8);
          });
    }
    TableProperties properties = summary.properties();
    assertThat(properties.smallest()).isEqualTo(bytes("b"));
    assertThat(properties.largest()).isEqualTo(bytes("x"));
    assertThat(properties.largestExcluded()).isTrue();
    assertThat(properties.largestSequence()).isEqualTo(8);
  }

  @Test
  void propertiesSummarizeTheContent() throws Exception {
    Path path = directory.resolve("table");
    SampleEntry deletion = new SampleEntry(bytes("b"), Trailer.of(4, Trailer.DELETE), new byte[0]);

    TableSummary summary =
        SampleTable.write(
            path,
            OPTIONS.withUniqueId(77),
            List.of(put("a", 9, "12"), put("a", 3, "1"), deletion),
            new RangeTombstone(bytes("a"), bytes("aa"), 1));

    TableProperties properties = summary.properties();
    assertThat(properties.smallest()).isEqualTo(bytes("a"));
    assertThat(properties.largest()).isEqualTo(bytes("b"));
    assertThat(properties.largestExcluded()).isFalse();
    assertThat(properties.smallestSequence()).isEqualTo(1);
    assertThat(properties.largestSequence()).isEqualTo(9);
    assertThat(properties.entries()).isEqualTo(3);
    assertThat(properties.keys()).isEqualTo(2);
    assertThat(properties.tombstones()).isEqualTo(1);
    assertThat(properties.rangeTombstones()).isEqualTo(1);
    assertThat(properties.keyBytes()).isEqualTo(3);
    assertThat(properties.valueBytes()).isEqualTo(3);
    assertThat(summary.sizeBytes()).isEqualTo(Files.size(path));
    assertThat(summary.uniqueId()).isEqualTo(77);
    CRC32C sum = new CRC32C();
    sum.update(Files.readAllBytes(path));
    assertThat(summary.checksum()).isEqualTo(sum.getValue());
    try (TableReader table = SampleTable.open(path, OPTIONS.withUniqueId(77))) {
      assertThat(table.uniqueId()).isEqualTo(77);
      assertThat(table.properties()).usingRecursiveComparison().isEqualTo(properties);
      table.verify();
    }
  }

  @Test
  void supportsAnEmptyTable() {
    Path path = directory.resolve("table");
    SampleTable.write(path, OPTIONS, List.of());

    try (TableReader table = SampleTable.open(path, OPTIONS)) {
      assertThat(get(table, "a", 1)).isNull();
      Cursor cursor = table.cursor(ReadPurpose.QUERY);
      cursor.seekToFirst();
      assertThat(cursor.isValid()).isFalse();
      cursor.seekToLast();
      assertThat(cursor.isValid()).isFalse();
      cursor.seek(bytes("a"), 0, 1, 0);
      assertThat(cursor.isValid()).isFalse();
      table.verify();
    }
  }

  @Test
  void rejectsEntriesOutOfOrder() {
    try (AppendableFile file = AppendableFile.create(directory.resolve("table"));
        TableWriter writer = new TableWriter(file, OPTIONS, new TableBuffers())) {
      add(writer, put("b", 5, ""));

      assertThatIllegalArgumentException()
          .isThrownBy(() -> add(writer, put("a", 6, "")))
          .withMessage("entry 61@6 does not come after 62@5");
      assertThatIllegalArgumentException().isThrownBy(() -> add(writer, put("b", 5, "")));
      assertThatIllegalArgumentException().isThrownBy(() -> add(writer, put("b", 6, "")));
      assertThatIllegalArgumentException()
          .isThrownBy(
              () -> writer.addRangeTombstone(new RangeTombstone(bytes("b"), bytes("b"), 1)));
    }
  }

  /** Cut on the estimate, files must come out near their target. */
  @Test
  void estimatesTheFileSize() {
    List<SampleEntry> entries = new ArrayList<>();
    for (int i = 0; i < 20_000; i++) {
      entries.add(put(String.format("%08d", i), i, "value"));
    }
    try (AppendableFile file = AppendableFile.create(directory.resolve("table"));
        TableWriter writer = new TableWriter(file, OPTIONS, new TableBuffers())) {
      entries.forEach(entry -> add(writer, entry));

      long estimated = writer.estimatedBytes();

      assertThat(writer.finish().sizeBytes())
          .isBetween((long) (0.95 * estimated), (long) (1.05 * estimated));
    }
  }

  @Test
  void leavesNoLargeBuffersToTheNextTable() {
    TableBuffers buffers = new TableBuffers();
    try (AppendableFile file = AppendableFile.create(directory.resolve("table"));
        TableWriter writer = new TableWriter(file, OPTIONS, buffers)) {
      add(writer, put("a", 1, "small"));
      assertThat(buffers.areWorthKeeping()).isTrue();

      add(writer, put("b", 2, "x".repeat(17 << 20)));
      assertThat(buffers.areWorthKeeping()).isFalse();
    }
  }

  @Test
  void rejectsUseAfterFinishOrClose() {
    Path path = directory.resolve("table");
    try (AppendableFile file = AppendableFile.create(path)) {
      TableWriter writer = new TableWriter(file, OPTIONS, new TableBuffers());
      add(writer, put("a", 1, ""));
      writer.finish();
      writer.close();
      assertThatIllegalStateException().isThrownBy(() -> add(writer, put("b", 1, "")));
      assertThatIllegalStateException().isThrownBy(writer::finish);
    }
    TableReader table = SampleTable.open(path, OPTIONS);

    table.close();
    table.close();

    assertThatIllegalStateException().isThrownBy(() -> get(table, "a", 1));
    assertThatIllegalStateException().isThrownBy(() -> table.cursor(ReadPurpose.QUERY));
    assertThatIllegalStateException().isThrownBy(table::verify);
  }

  private static void add(TableWriter writer, SampleEntry entry) {
    byte[] key = entry.key();
    byte[] value = entry.value();
    writer.add(key, 0, key.length, entry.trailer(), value, 0, value.length);
  }

  private static SampleEntry get(TableReader table, String key, long sequence) {
    return SampleTable.get(table, ORDER, bytes(key), sequence);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  private static boolean mayContain(TableReader table, String text) {
    byte[] key = text.getBytes(StandardCharsets.UTF_8);
    return table.mayContain(
        key, KeyComparator.bytewise().head(key, 0, key.length), KeyHash.of(key, 0, key.length));
  }

  /**
   * Pitfall: a file's number is used again, after a crash or by another store, and the cache
   * returns the old file's block. Here the same path holds another table while the first is still
   * open.
   */
  @Test
  void doesNotConfuseBlocksOfFilesWithTheSameName() throws Exception {
    BlockCache cache = new BlockCache(1 << 20);
    Path path = directory.resolve("000007.table");
    TableOptions options = SampleTable.options();
    byte[] key = {'k'};
    SampleTable.write(path, options, List.of(put("k", 1, "old")));
    try (TableReader old = SampleTable.open(path, options, cache)) {
      assertThat(SampleTable.get(old, ORDER, key, 1)).isEqualTo(put("k", 1, "old"));
      Files.delete(path);
      SampleTable.write(path, options, List.of(put("k", 1, "new")));

      try (TableReader table = SampleTable.open(path, options, cache)) {
        assertThat(SampleTable.get(table, ORDER, key, 1)).isEqualTo(put("k", 1, "new"));
        assertThat(SampleTable.get(old, ORDER, key, 1)).isEqualTo(put("k", 1, "old"));
      }
    }
  }
}
