package io.ashlar.storage.log;

import static io.ashlar.storage.log.LogOptionsFixture.logOptions;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.testkit.files.CrashFileSystem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;

/** A log with small segments on a disk in memory, and the records that it has recovered. */
@Timeout(60)
@Tag("long")
abstract class StandaloneLogFixture {
  static final LogOptions SMALL = logOptions(false, 512, 2);

  final CrashFileSystem disk = CrashFileSystem.create();
  final Path path = disk.getPath("/log");
  final List<String> recovered = new ArrayList<>();

  WriteAheadLog open() {
    return open(path, SMALL, 0, RecoveryMode.POINT_IN_TIME);
  }

  WriteAheadLog openIntact(Path directory, LogOptions options, long from) {
    WriteAheadLog log = open(directory, options, from, RecoveryMode.POINT_IN_TIME);
    assertThat(log.recovery().corruption()).isNull();
    return log;
  }

  WriteAheadLog open(Path directory, LogOptions options, long from, RecoveryMode mode) {
    recovered.clear();
    return WriteAheadLog.open(
        directory,
        options,
        from,
        mode,
        (position, bytes, offset, length) ->
            recovered.add(new String(bytes, offset, length, UTF_8)));
  }

  List<Path> segments() throws IOException {
    try (Stream<Path> files = Files.list(path)) {
      return files.filter(file -> file.toString().endsWith(".log")).sorted().toList();
    }
  }
}
