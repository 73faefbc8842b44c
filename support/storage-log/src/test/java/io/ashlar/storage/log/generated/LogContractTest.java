package io.ashlar.storage.log.generated;

import static io.ashlar.storage.log.LogOptionsFixture.logOptions;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.LogOptions;
import io.ashlar.storage.log.file.FileKind;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.recovery.RecoverableLog;
import io.ashlar.testkit.recovery.WriteAheadLogContract;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The log keeps the contract of every log, over small segments that are used again. */
@Tag("long")
@Tag("generated")
class LogContractTest extends WriteAheadLogContract {
  private static final LogOptions SMALL = logOptions(false, 512, 3);

  /** Otherwise what the contract asks about stale records would not concern this log. */
  @Test
  void recyclesSegmentFiles() throws IOException {
    CrashFileSystem disk = CrashFileSystem.create();
    Path directory = Files.createDirectory(disk.getPath("/log"));

    try (RecoverableLog log = open(directory)) {
      for (int i = 0; i < 30; i++) {
        log.append(new byte[100]);
      }
      log.recycle();
      Path spare = directory.resolve(FileKind.SPARE.name(1));
      Object inode = Files.readAttributes(spare, "fileKey").get("fileKey");
      for (int i = 0; i < 6; i++) {
        log.append(new byte[100]);
      }

      Path again = directory.resolve(FileKind.LOG.name(8));
      assertThat(Files.readAttributes(again, "fileKey").get("fileKey")).isEqualTo(inode);
    }
  }

  @Override
  protected RecoverableLog open(Path directory) throws IOException {
    return new StoredLog(directory, SMALL);
  }

  @Override
  protected Class<? extends Throwable> corruption() {
    return CorruptionException.class;
  }

  @Override
  protected Path last(List<Path> files) {
    return files.stream()
        .max(Comparator.comparingLong(file -> FileKind.LOG.number(file.getFileName().toString())))
        .orElseThrow();
  }

  @Override
  protected List<CrashPolicy> policies() {
    return Tier.current() == Tier.QUICK
        ? List.of(CrashPolicy.LOSE_UNSYNCED, CrashPolicy.TORN_SECTORS)
        : List.of(CrashPolicy.values());
  }
}
