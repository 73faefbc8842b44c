package io.ashlar.storage.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.files.FileFault;
import io.ashlar.testkit.files.FileOperation;
import io.ashlar.testkit.files.OperationKind;
import io.ashlar.testkit.random.SeededRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One of the control file's two copies is always intact. */
class ControlFileTest {
  private static final int WRITTEN_BYTES = 18;

  private final CrashFileSystem disk = CrashFileSystem.create();

  @ParameterizedTest
  @CsvSource({"0, 0", "0, 4096", "4096, 0", "4096, 4096"})
  void logOpensAfterTwoReleasesHaveEachTornACopy(int firstOffset, int secondOffset) {
    WriteAheadLog log =
        WriteAheadLog.open(
            disk.getPath("/log"), LogOptions.synced(), (bytes, offset, length) -> {});
    for (int tornOffset : List.of(firstOffset, secondOffset)) {
      log.append(new byte[10]);
      long segment = log.roll();
      log.sync(log.append(new byte[20]));
      disk.inject(FileFault.shortTransfer(WRITTEN_BYTES), writeAt(tornOffset));
      disk.inject(FileFault.ioError(), writeAt(tornOffset + WRITTEN_BYTES));
      assertThatThrownBy(() -> log.release(segment)).isInstanceOf(StorageException.class);
      disk.clearFaults();
    }

    CrashFileSystem afterKill = disk.crash(CrashPolicy.PROCESS_KILL, SeededRandom.of(1));
    List<Integer> lengths = new ArrayList<>();
    WriteAheadLog.open(
            afterKill.getPath("/log"),
            LogOptions.synced(),
            (bytes, offset, length) -> lengths.add(length))
        .close();

    assertThat(lengths).endsWith(20);
  }

  private static Predicate<FileOperation> writeAt(int offset) {
    return operation ->
        operation.kind() == OperationKind.WRITE
            && operation.path().endsWith("OLDEST")
            && operation.position() == offset;
  }
}
