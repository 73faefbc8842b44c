package io.ashlar.storage.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.FormatSample;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads data that an earlier build has written; see {@code docs/compatibility.md}. */
class FormatSamplesTest {
  @TempDir Path directory;

  @Test
  void replaysSmallAndFragmentedRecordsFromTwoSegments() throws Exception {
    FormatSample.extract("log-0.1.zip", directory, this::record);

    List<String> records = new ArrayList<>();
    RecordConsumer collect =
        (bytes, offset, length) -> records.add(new String(bytes, offset, length, UTF_8));
    WriteAheadLog.open(directory, LogOptions.synced(), collect).close();

    assertThat(records).containsExactly("first", "large".repeat(20_000), "last");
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
}
