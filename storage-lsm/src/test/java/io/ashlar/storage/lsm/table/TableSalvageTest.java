package io.ashlar.storage.lsm.table;

import static io.ashlar.storage.lsm.table.SampleEntry.put;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.file.AppendableFile;
import io.ashlar.storage.log.file.ReadableFile;
import io.ashlar.storage.lsm.entry.Cursor;
import io.ashlar.storage.lsm.entry.RangeTombstone;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.FileFault;
import io.ashlar.testkit.files.OperationKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a repair gets back from corrupted tables. */
class TableSalvageTest {
  private static final TableOptions OPTIONS =
      SampleTable.options().withBlockBytes(256).withUniqueId(5);

  @TempDir private Path directory;
  private Path corrupted;
  private final List<SampleEntry> entries = new ArrayList<>();

  @BeforeEach
  void writeTable() {
    corrupted = directory.resolve("corrupted");
    for (int i = 0; i < 100; i++) {
      entries.add(put(String.format("key%03d", i), i, "value " + i * i));
    }
    SampleTable.write(
        corrupted,
        OPTIONS,
        entries,
        new RangeTombstone("a".getBytes(UTF_8), "b".getBytes(UTF_8), 3));
  }

  @Test
  void recoversAllEntriesOfAnIntactTable() {
    TableSalvage salvage = salvage(OPTIONS.withUniqueId(0));

    assertThat(salvage).isEqualTo(new TableSalvage(100, 1, 0));
    assertThat(saved()).isEqualTo(entries);
  }

  @Test
  void losesNoMoreThanTheBlockThatHasAFlippedByte() throws IOException {
    byte[] intact = Files.readAllBytes(corrupted);
    for (int at = 0; at < intact.length; at += 7) {
      byte[] bytes = intact.clone();
      bytes[at] ^= 1;
      Files.write(corrupted, bytes);

      TableSalvage salvage = salvage(OPTIONS.withUniqueId(0));

      assertThat(salvage.lostBytes()).as("lost by a flip at %d", at).isPositive();
      List<SampleEntry> saved = saved();
      assertThat(saved).hasSize((int) salvage.entries()).isSubsetOf(entries);
      assertThat(saved.size()).isGreaterThan(100 - 20);
      assertThat(salvage.rangeTombstones() + saved.size()).isGreaterThan(100 - 20);
    }
  }

  @Test
  void recoversTheRemainderOfATruncatedFile() throws IOException {
    byte[] intact = Files.readAllBytes(corrupted);
    Files.write(corrupted, Arrays.copyOf(intact, intact.length / 2));

    salvage(OPTIONS);

    assertThat(saved()).isEqualTo(entries.subList(0, saved().size())).hasSizeGreaterThan(20);
  }

  @Test
  void requiresTheFileId() throws IOException {
    Files.write(corrupted, new byte[200]);

    assertThatExceptionOfType(CorruptionException.class)
        .isThrownBy(() -> salvage(OPTIONS.withUniqueId(0)));
    assertThat(salvage(OPTIONS)).isEqualTo(new TableSalvage(0, 0, 200));
  }

  /** A bad sector does not prevent the rest from being salvaged. */
  @Test
  void recoversReadableBlocksDespiteIoErrors() {
    CrashFileSystem disk = CrashFileSystem.create();
    Path file = disk.getPath("/corrupted");
    for (int i = 100; i < 1000; i++) {
      entries.add(put(String.format("key%03d", i), i, "value " + i * i));
    }
    SampleTable.write(file, OPTIONS, entries);
    disk.inject(
        FileFault.ioError(),
        operation -> operation.kind() == OperationKind.READ && operation.position() == 4096);

    try (ReadableFile source = ReadableFile.open(file);
        AppendableFile target = AppendableFile.create(disk.getPath("/repaired"));
        TableWriter writer = new TableWriter(target, OPTIONS, new TableBuffers())) {
      TableSalvage salvage = TableSalvage.copy(source, OPTIONS, writer);

      assertThat(salvage.entries()).isBetween(500L, 999L);
      assertThat(salvage.lostBytes()).isGreaterThanOrEqualTo(4096);
    }
  }

  private TableSalvage salvage(TableOptions options) {
    Path repaired = directory.resolve("repaired");
    try {
      Files.deleteIfExists(repaired);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
    try (ReadableFile source = ReadableFile.open(corrupted);
        AppendableFile file = AppendableFile.create(repaired);
        TableWriter writer = new TableWriter(file, OPTIONS, new TableBuffers())) {
      TableSalvage salvage = TableSalvage.copy(source, options, writer);
      writer.finish();
      return salvage;
    }
  }

  private List<SampleEntry> saved() {
    List<SampleEntry> saved = new ArrayList<>();
    try (TableReader table = SampleTable.open(directory.resolve("repaired"), OPTIONS)) {
      Cursor cursor = table.cursor(ReadPurpose.COMPACTION);
      for (cursor.seekToFirst(); cursor.isValid(); cursor.next()) {
        saved.add(SampleEntry.at(cursor));
      }
    }
    return saved;
  }
}
