package io.ashlar.storage.log.record;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.log.file.AppendableFile;
import io.ashlar.storage.log.file.ReadableFile;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.FileFault;
import io.ashlar.testkit.files.OperationKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

/** {@link RecordWriter} writes what {@link RecordReader} reads. */
class RecordFileTest {
  private static final long NUMBER = 7;

  private final Path path = CrashFileSystem.create().getPath("/MANIFEST-000007");

  private static void append(RecordWriter writer, String record) {
    writer.append(record.getBytes(US_ASCII), 0, record.length());
  }

  private List<byte[]> read(long number) {
    List<byte[]> records = new ArrayList<>();
    try (ReadableFile file = ReadableFile.open(path)) {
      RecordReader reader = new RecordReader(file, number);
      while (reader.next()) {
        records.add(
            Arrays.copyOfRange(reader.bytes(), reader.offset(), reader.offset() + reader.length()));
      }
    }
    return records;
  }

  private List<String> texts() {
    return read(NUMBER).stream().map(record -> new String(record, US_ASCII)).toList();
  }

  @Test
  void readsRecordsInTheOrderTheyWereAppended() {
    try (RecordWriter writer = new RecordWriter(AppendableFile.create(path), NUMBER)) {
      append(writer, "first");
      append(writer, "");
      writer.append("the third one".getBytes(US_ASCII), 4, 5);
      writer.sync();
    }

    assertThat(texts()).containsExactly("first", "", "third");
  }

  @Test
  void checksumsAreStandardCrcsMaskedAsInLevelDb() {
    byte[] zeros = new byte[32];
    byte[] ones = new byte[32];
    Arrays.fill(ones, (byte) 0xFF);
    byte[] ascending = new byte[32];
    for (int i = 0; i < 32; i++) {
      ascending[i] = (byte) i;
    }

    assertThat(checksum(zeros)).isEqualTo(0x8A9136AA);
    assertThat(checksum(ones)).isEqualTo(0x62A8AB43);
    assertThat(checksum(ascending)).isEqualTo(0x46DD794E);
    assertThat(LogLayout.mask(0x8A9136AA)).isEqualTo((0x6D551522 + 0xA282EAD8));
  }

  private static int checksum(byte[] bytes) {
    CRC32C checksum = new CRC32C();
    checksum.update(bytes, 0, bytes.length);
    return (int) checksum.getValue();
  }

  /** Records end at every distance from a block's end that matters, and span up to five blocks. */
  @Test
  void readsRecordsOfAnySizeAcrossBlocks() {
    List<byte[]> written = new ArrayList<>();
    SplittableRandom random = new SplittableRandom(1);
    try (RecordWriter writer = new RecordWriter(AppendableFile.create(path), NUMBER)) {
      for (int left = 0; left <= 2 * LogLayout.HEADER_BYTES + 2; left++) {
        int used = (int) (writer.size() % LogLayout.BLOCK_BYTES);
        int toEnd = 2 * LogLayout.BLOCK_BYTES - used - 2 * LogLayout.HEADER_BYTES - left;
        for (int length : new int[] {toEnd, 20, left * 4000}) {
          byte[] record = new byte[length];
          random.nextBytes(record);
          writer.append(record, 0, length);
          written.add(record);
        }
      }
    }

    List<byte[]> found = read(NUMBER);
    assertThat(found).hasSameSizeAs(written);
    for (int i = 0; i < written.size(); i++) {
      assertThat(found.get(i)).as("record %s", i).isEqualTo(written.get(i));
    }
  }

  @Test
  void recordsOfAnotherFileAreNotRead() {
    try (RecordWriter writer = new RecordWriter(AppendableFile.create(path), NUMBER)) {
      append(writer, "of file 7");
    }

    assertThat(read(8)).isEmpty();
  }

  @Test
  void tornTailIsCutSilently() throws IOException {
    try (RecordWriter writer = new RecordWriter(AppendableFile.create(path), NUMBER)) {
      append(writer, "durable");
      writer.sync();
      append(writer, "whole");
      append(writer, "torn");
    }
    byte[] whole = Files.readAllBytes(path);

    // The note that close has left, of a header's size, and the last byte of the record before.
    Files.write(path, Arrays.copyOf(whole, whole.length - LogLayout.HEADER_BYTES - 1));

    assertThat(texts()).containsExactly("durable", "whole");
  }

  @Test
  void changeOfDurableBytesIsCorruption() throws IOException {
    try (RecordWriter writer = new RecordWriter(AppendableFile.create(path), NUMBER)) {
      append(writer, "first");
      append(writer, "second");
      writer.sync();
    }
    byte[] bytes = Files.readAllBytes(path);
    int inTheSecond = 2 * LogLayout.HEADER_BYTES + 8;

    bytes[inTheSecond] ^= 1;
    Files.write(path, bytes);

    assertThatThrownBy(this::texts)
        .isInstanceOf(CorruptionException.class)
        .hasMessage("/MANIFEST-000007 is corrupted at byte 20, and was durable up to byte 41");
  }

  /** A copy of the file within a record must not be taken for the file, whatever is corrupted. */
  @Test
  void copyOfTheFileWithinARecordIsNeverReadAsRecords() throws IOException {
    byte[] copy;
    try (RecordWriter writer = new RecordWriter(AppendableFile.create(path), NUMBER)) {
      append(writer, "first");
      writer.sync();
      append(writer, "second");
      copy = Files.readAllBytes(path);
      writer.append(copy, 0, copy.length);
    }
    byte[] bytes = Files.readAllBytes(path);
    Arrays.fill(bytes, copy.length, copy.length + LogLayout.HEADER_BYTES, (byte) 0);
    Files.write(path, Arrays.copyOf(bytes, copy.length + LogLayout.HEADER_BYTES + copy.length));

    try (ReadableFile file = ReadableFile.open(path)) {
      RecordReader reader = new RecordReader(file, NUMBER);
      assertThat(reader.next()).isTrue();
      assertThat(reader.position()).isZero();
      assertThat(reader.next()).isTrue();
      assertThat(reader.next()).isFalse();
      assertThat(reader.skip()).isFalse();
    }
  }

  @Test
  void failedWriterRejectsAppendsAndClosesWithoutError() {
    CrashFileSystem disk = (CrashFileSystem) path.getFileSystem();
    RecordWriter writer = new RecordWriter(AppendableFile.create(path), NUMBER);
    append(writer, "first");
    disk.injectAt(1, FileFault.ioError(), OperationKind.FORCE);

    assertThatThrownBy(writer::sync).isInstanceOf(StorageException.class);
    assertThatThrownBy(() -> append(writer, "second")).isInstanceOf(StorageException.class);
    writer.close();
    writer.close();

    assertThat(texts()).containsExactly("first");
  }
}
