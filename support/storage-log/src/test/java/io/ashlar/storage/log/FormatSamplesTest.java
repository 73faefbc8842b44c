package io.ashlar.storage.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.conventions.FormatSample;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads data that an earlier build has written; see {@code docs/compatibility.md}. */
class FormatSamplesTest {
  private static final String RELEASED = "released-segment-cb6c7eed1.zip";

  record Key(
      boolean flag,
      int number,
      long id,
      double ratio,
      String text,
      byte[] bytes,
      UUID uuid,
      Instant time,
      LocalDate date) {}

  record Value(String text, long id, Instant time, List<Integer> numbers, Optional<String> note) {}

  private record Example<T>(String name, StorageCodec<T> codec, T value) {
    byte[] encode() {
      return codec.encode(value);
    }
  }

  @TempDir Path directory;

  @Test
  void replaysSmallAndFragmentedRecordsFromTwoSegments() throws Exception {
    FormatSample.extract("log-0.1.zip", directory, this::record);

    assertThat(replay()).containsExactly("first", "large".repeat(20_000), "last");
  }

  @Test
  void recoveryBeginsWhereTheControlFileSays() throws Exception {
    FormatSample.extract(RELEASED, directory, this::recordReleasedSegment);

    assertThat(replay()).containsExactly("needed");
  }

  @Test
  void controlFileRevealsTheLossOfDurableRecords() throws Exception {
    FormatSample.extract(RELEASED, directory, this::recordReleasedSegment);

    Files.write(directory.resolve("000002.log"), new byte[0]);

    assertThatThrownBy(this::replay).isInstanceOf(CorruptionException.class);
  }

  /** A lookup encodes its key again, so the bytes must match in both directions. */
  @Test
  void codecsKeepTheirBytes() throws Exception {
    FormatSample.extract("codecs-cb6c7eed1.zip", directory, this::recordCodecs);

    for (Example<?> example : examples()) {
      byte[] stored = Files.readAllBytes(directory.resolve(example.name));
      assertThat(example.encode()).as(example.name).isEqualTo(stored);
      assertThat(example.codec.decode(stored)).usingRecursiveComparison().isEqualTo(example.value);
    }
  }

  private static List<Example<?>> examples() {
    Instant time = Instant.parse("1969-07-20T20:17:40.123456789Z");
    LocalDate date = LocalDate.of(2026, 3, 4);
    Key key =
        new Key(
            true,
            -3,
            1L << 40,
            -2.5,
            "grüße\0",
            new byte[] {0, 1, -1},
            new UUID(-1, 2),
            time,
            date);
    Value value = new Value("grüße", 1L << 60, time, List.of(1, 2), Optional.empty());
    return List.of(
        new Example<>("ints", StorageCodec.ints(), -3),
        new Example<>("longs", StorageCodec.longs(), 1L << 40),
        new Example<>("positive doubles", StorageCodec.doubles(), 2.5),
        new Example<>("negative doubles", StorageCodec.doubles(), -2.5),
        new Example<>("strings", StorageCodec.strings(), "grüße"),
        new Example<>("record keys", StorageCodec.recordKeys(Key.class), key),
        new Example<>("record values", StorageCodec.recordValues(Value.class), value));
  }

  private List<String> replay() {
    List<String> records = new ArrayList<>();
    RecordConsumer collect =
        (bytes, offset, length) -> records.add(new String(bytes, offset, length, UTF_8));
    WriteAheadLog.open(directory, LogOptions.synced(), collect).close();
    return records;
  }

  private void record() throws Exception {
    try (WriteAheadLog log =
        WriteAheadLog.open(directory, LogOptions.synced(), (bytes, offset, length) -> {})) {
      log.append("first".getBytes(UTF_8));
      log.append("large".repeat(20_000).getBytes(UTF_8));
      log.roll();
      log.sync(log.append("last".getBytes(UTF_8)));
    }
  }

  private void recordReleasedSegment() {
    try (WriteAheadLog log =
        WriteAheadLog.open(directory, LogOptions.synced(), (bytes, offset, length) -> {})) {
      log.append("no longer needed".getBytes(UTF_8));
      long segment = log.roll();
      log.sync(log.append("needed".getBytes(UTF_8)));
      log.checkpoint(segment); // It keeps the file of the first segment.
    }
  }

  private void recordCodecs() throws Exception {
    for (Example<?> example : examples()) {
      Files.write(directory.resolve(example.name), example.encode());
    }
  }
}
