package io.ashlar.storage.lsm.table;

import static io.ashlar.storage.lsm.table.SampleEntry.put;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.fail;

import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.lsm.compression.Codecs;
import io.ashlar.storage.lsm.entry.Cursor;
import io.ashlar.storage.lsm.entry.PrefixRule;
import io.ashlar.storage.lsm.entry.RangeTombstone;
import io.ashlar.storage.lsm.entry.Trailer;
import io.ashlar.storage.lsm.spi.CompressionCodec;
import io.ashlar.storage.lsm.spi.KeyComparator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Whatever happens to a file, a table returns the correct value or reports that it is corrupted.
 */
@Tag("long")
@Tag("generated")
class TableCorruptionTest {
  private static final TableOptions OPTIONS =
      SampleTable.options().withBlockBytes(256).withUniqueId(0xABCDL);
  private static final RangeTombstone RANGE =
      new RangeTombstone("a".getBytes(UTF_8), "b".getBytes(UTF_8), 3);

  @TempDir private Path directory;
  private Path path;
  private final List<SampleEntry> entries = new ArrayList<>();

  @BeforeEach
  void writeTable() {
    path = directory.resolve("table");
    for (int i = 0; i < 40; i++) {
      entries.add(put(String.format("key%03d", i), i, "value-value-value-" + i * i));
    }
    SampleTable.write(path, OPTIONS, entries, RANGE);
  }

  @Test
  void neverReturnsAWrongResultWhenAByteIsFlipped() throws IOException {
    byte[] intact = Files.readAllBytes(path);
    int rejected = 0;
    for (int at = 0; at < intact.length; at++) {
      byte[] corrupted = intact.clone();
      corrupted[at] ^= (byte) (1 << at % 8);
      Files.write(path, corrupted);

      if (!readsAllOrRejects(at)) {
        rejected++;
      }
      int flipped = at;
      assertThatExceptionOfType(CorruptionException.class)
          .as("verification after a flip at %d", at)
          .isThrownBy(() -> verify(flipped));
    }
    // Reads do not need the header, and bypass a corrupted filter.
    assertThat(rejected).isEqualTo(intact.length - TableLayout.HEADER_BYTES - filterBytes(intact));
  }

  private static int filterBytes(byte[] file) {
    int bytes = 0;
    for (int at = TableLayout.HEADER_BYTES; at < file.length - TableLayout.FOOTER_BYTES; ) {
      int length = TableLayout.BLOCK_HEADER_BYTES + new ByteSource(file, at, file.length).readInt();
      bytes += file[at + TableLayout.BLOCK_KIND] == TableLayout.FILTER ? length : 0;
      at += length;
    }
    return bytes;
  }

  private boolean readsAllOrRejects(int at) {
    try (TableReader table = SampleTable.open(path, OPTIONS)) {
      Cursor cursor = table.cursor(ReadPurpose.QUERY);
      cursor.seekToFirst();
      for (SampleEntry entry : entries) {
        assertThat(SampleEntry.at(cursor)).as("after a flip at %d", at).isEqualTo(entry);
        cursor.next();
      }
      assertThat(cursor.isValid()).isFalse();
      for (SampleEntry entry : entries) {
        assertThat(SampleTable.get(table, OPTIONS.order(), entry.key(), entries.size()))
            .isEqualTo(entry);
      }
      assertThat(table.rangeTombstones()).usingRecursiveComparison().isEqualTo(List.of(RANGE));
      return true;
    } catch (CorruptionException e) {
      assertThat(e).hasMessageContaining(path.toString());
      return false;
    }
  }

  private void verify(int flipped) {
    try (TableReader table = SampleTable.open(path, OPTIONS)) {
      table.verify();
      fail("nothing was found after a flip at " + flipped);
    }
  }

  @Test
  void detectsATruncatedFile() throws IOException {
    byte[] intact = Files.readAllBytes(path);
    for (int length = 0; length < intact.length; length++) {
      Files.write(path, Arrays.copyOf(intact, length));

      assertThatExceptionOfType(CorruptionException.class)
          .isThrownBy(() -> SampleTable.open(path, OPTIONS));
    }
  }

  /**
   * A block that lies where another belongs is intact in itself. Fails if {@code BlockChecksum}
   * leaves out the position.
   */
  @Test
  void detectsAMisplacedBlock() throws IOException {
    entries.clear();
    for (int i = 0; i < 40; i++) {
      entries.add(put(String.format("key%03d", i), 1, "0123456789"));
    }
    Files.delete(path);
    TableOptions wholeKeys =
        new TableOptions(
            OPTIONS.order(),
            OPTIONS.blockBytes(),
            1,
            Codecs.none(),
            OPTIONS.filterBitsPerKey(),
            PrefixRule.NONE,
            OPTIONS.uniqueId());
    SampleTable.write(path, wholeKeys, entries);
    byte[] file = Files.readAllBytes(path);
    int first = TableLayout.HEADER_BYTES;
    int length =
        new ByteSource(file, first, file.length).readInt() + TableLayout.BLOCK_HEADER_BYTES;
    assertThat(Arrays.mismatch(file, first, first + 10, file, first + length, first + length + 10))
        .as("the second block is as long as the first")
        .isNegative();
    System.arraycopy(file, first + length, file, first, length);
    Files.write(path, file);

    try (TableReader table = SampleTable.open(path, OPTIONS)) {
      assertThatExceptionOfType(CorruptionException.class)
          .isThrownBy(() -> table.cursor(ReadPurpose.QUERY).seekToFirst())
          .withMessageContaining("block at 24 of " + path + ": checksum=");
    }
  }

  /**
   * Pitfall: a file's number that is used again after a crash. Fails if {@code TableReader.open}
   * does not compare the ids.
   */
  @Test
  void detectsAFileReplacedByAnotherTable() {
    assertThatExceptionOfType(CorruptionException.class)
        .isThrownBy(() -> SampleTable.open(path, OPTIONS.withUniqueId(0xABCEL)))
        .withMessageContaining("uniqueId=abcd, expected abce");
    SampleTable.open(path, OPTIONS.withUniqueId(0)).close();
  }

  /** Pitfall: the comparator was changed between two opens. */
  @Test
  void rejectsAnotherComparator() {
    TableOptions other = TableOptions.of(ReverseOrder.INSTANCE);

    assertThatExceptionOfType(StorageException.class)
        .isThrownBy(() -> SampleTable.open(path, other))
        .withMessageContaining(KeyComparator.bytewise().name())
        .withMessageContaining(ReverseOrder.INSTANCE.name());
  }

  @Test
  void rejectsANewerFormatVersion() throws IOException {
    byte[] file = Files.readAllBytes(path);
    int footer = file.length - TableLayout.FOOTER_BYTES;
    int version = file.length - 16;
    file[version] = 4;
    int sum = TableHeader.checksum(file, footer, version + 4 - footer);
    for (int i = 0; i < 4; i++) {
      file[version + 4 + i] = (byte) (sum >>> 8 * i);
    }
    Files.write(path, file);

    assertThatExceptionOfType(StorageException.class)
        .isThrownBy(() -> SampleTable.open(path, OPTIONS))
        .withMessage(path + ": table of format 4, this library reads 3");
  }

  @Test
  void requiresTheCustomCodecThatWroteTheBlocks() {
    CompressionCodec codec = new ZeroTailCodec();
    Path other = directory.resolve("other");
    byte[] zeros = new byte[200];
    SampleEntry entry = new SampleEntry(zeros, Trailer.of(1, Trailer.PUT), zeros);
    SampleTable.write(other, OPTIONS.withCodec(codec), List.of(entry));

    try (TableReader table = SampleTable.open(other, OPTIONS.withCodec(codec))) {
      assertThat(SampleTable.get(table, KeyComparator.bytewise(), zeros, 1)).isEqualTo(entry);
    }
    assertThatExceptionOfType(StorageException.class)
        .isThrownBy(() -> {
          try (TableReader table = SampleTable.open(other, OPTIONS)) {
            table.verify();
          }
        })
        .withMessageContaining("codec 64");
  }
}
