package io.ashlar.storage.log.generated;

import static io.ashlar.storage.log.LogOptionsFixture.logOptions;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.log.Logs;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.log.file.StoreDirectory;
import io.ashlar.storage.log.file.StoreKind;
import io.ashlar.storage.log.segment.SegmentedLog;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.files.FileFault;
import io.ashlar.testkit.files.OperationKind;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Every single operation of a workload fails once, in each way. Afterwards the log goes on or says
 * that it does not; and after a loss of power it holds all that was acknowledged, and nothing that
 * failed.
 */
@Tag("generated")
class LogFaultTest {
  private static final int RECORDS = 40;

  static Stream<FileFault> faults() {
    return Stream.of(
        FileFault.ioError(),
        FileFault.noSpace(),
        FileFault.outOfMemory(),
        FileFault.shortTransfer(1),
        FileFault.interrupt());
  }

  /** What a workload was told. */
  private static final class Told {
    final List<String> appended = new ArrayList<>();
    int acknowledged;
    boolean failed;
  }

  @AfterEach
  void leaveNoInterruptBehind() {
    Thread.interrupted();
  }

  @ParameterizedTest
  @MethodSource("faults")
  void losesNothingAcknowledgedWhateverOperationFails(FileFault fault) {
    CrashFileSystem counted = CrashFileSystem.create();
    run(counted);
    long operations = counted.operationCount();
    int failures = 0;

    for (long nth = 1; nth <= operations; nth += Tier.select(3, 1, 1)) {
      CrashFileSystem disk = CrashFileSystem.create();
      disk.injectAt(nth, fault, operation -> true);
      Told told = run(disk);
      Thread.interrupted();
      failures += told.failed ? 1 : 0;

      CrashFileSystem after = disk.crash(CrashPolicy.LOSE_UNSYNCED, new SplittableRandom(nth));
      List<String> found = Logs.look(after.getPath("/"));
      String what = fault + " at operation " + nth + " of " + operations;
      assertThat(found).as(what).hasSizeBetween(told.acknowledged, told.appended.size());
      assertThat(found).as(what).isEqualTo(told.appended.subList(0, found.size()));
    }

    boolean mayFail = !fault.toString().contains("interrupt") && !fault.toString().contains("most");
    assertThat(failures > 0)
        .as("%s failed %s of %s runs", fault, failures, operations)
        .isEqualTo(mayFail);
  }

  /**
   * A record may be complete although its append has failed, and must then not break the chain of
   * segments.
   */
  @Seeds(1)
  void losesNothingAcknowledgedWhicheverWriteIsTorn(SeededRandom random) {
    for (int nth = 1; nth <= RECORDS; nth += Tier.select(5, 1, 1)) {
      CrashFileSystem disk = CrashFileSystem.create();
      int torn = nth;
      disk.onOperation(operation -> {
        if (operation.kind() == OperationKind.WRITE
            && disk.operationCount(OperationKind.WRITE) == torn) {
          int kept = (int) Math.max(1, operation.length() - random.nextInt(1, 20));
          disk.injectAt(1, FileFault.shortTransfer(kept), OperationKind.WRITE);
          disk.injectAt(2, FileFault.ioError(), OperationKind.WRITE);
        }
      });
      Told told = run(disk);

      for (CrashPolicy policy : CrashPolicy.values()) {
        assertThat(Logs.look(disk.crash(policy, random).getPath("/")))
            .as("write %s, %s", nth, policy)
            .isEqualTo(told.appended);
      }
    }
  }

  private static Told run(CrashFileSystem disk) {
    Told told = new Told();
    try (StoreDirectory directory = StoreDirectory.lock(disk.getPath("/"), StoreKind.LOG, false);
        SegmentedLog log = SegmentedLog.createEmbedded(directory, 1, logOptions(false, 512, 2))) {
      for (int i = 0; i < RECORDS; i++) {
        attempt(told, log, "record " + i);
        if (i % 10 == 9) {
          roll(told, log);
        }
      }
    } catch (StorageException | OutOfMemoryError e) {
      told.failed = true;
    }
    return told;
  }

  private static void attempt(Told told, SegmentedLog log, String record) {
    try {
      long position = Logs.append(log, record);
      told.appended.add(record);
      log.sync(position);
      told.acknowledged = told.appended.size();
    } catch (StorageException | OutOfMemoryError e) {
      told.failed = true;
    }
  }

  private static void roll(Told told, SegmentedLog log) {
    try {
      log.roll();
    } catch (StorageException | OutOfMemoryError e) {
      told.failed = true;
    }
  }
}
