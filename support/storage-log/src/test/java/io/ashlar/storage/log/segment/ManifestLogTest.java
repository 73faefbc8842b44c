package io.ashlar.storage.log.segment;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.LogOptions;
import io.ashlar.storage.log.LogPosition;
import io.ashlar.storage.log.Logs;
import io.ashlar.storage.log.RecoveryMode;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.log.WriteAheadLog;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.files.FileFault;
import io.ashlar.testkit.files.OperationKind;
import io.ashlar.testkit.random.SeededRandom;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A log whose store records where recovery begins. */
class ManifestLogTest {
  /** A manifest that survives every crash. */
  private static final class Manifest implements LogManifest {
    private long start;
    private long durable;
    private boolean isStandalone;

    @Override
    public long start() {
      return start;
    }

    @Override
    public long durable() {
      return durable;
    }

    @Override
    public boolean isStandalone() {
      return isStandalone;
    }

    @Override
    public void raiseDurable(long position) {
      durable = Math.max(durable, position);
    }

    @Override
    public void moveStart(long position) {
      start = position;
      isStandalone = false;
    }
  }

  private final Manifest manifest = new Manifest();
  private final List<String> recovered = new ArrayList<>();
  private CrashFileSystem disk = CrashFileSystem.create();

  private Path directory() {
    return disk.getPath("/log");
  }

  private SegmentedLog open(Runnable afterLastRecord) {
    recovered.clear();
    return SegmentedLog.openWithManifest(
        directory(), LogOptions.synced(), manifest, this::take, afterLastRecord);
  }

  private SegmentedLog open() {
    return open(() -> {});
  }

  private void take(byte[] bytes, int offset, int length) {
    recovered.add(new String(bytes, offset, length, UTF_8));
  }

  private void crash(CrashPolicy policy) {
    disk = disk.crash(policy, SeededRandom.of(1));
  }

  private long beginCheckpoint(SegmentedLog log) {
    long segment = log.roll();
    log.syncName(segment);
    manifest.moveStart(LogPosition.startOf(segment));
    return segment;
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> files = Files.list(directory())) {
      return files.sorted().toList();
    }
  }

  private List<Path> segments() throws IOException {
    return files().stream().filter(file -> file.toString().endsWith(".log")).toList();
  }

  private void writeStandaloneLog() {
    try (WriteAheadLog log =
        WriteAheadLog.open(
            directory(),
            LogOptions.synced(),
            0,
            RecoveryMode.POINT_IN_TIME,
            (position, bytes, offset, length) -> {})) {
      manifest.start = Logs.append(log, "before the checkpoint");
      manifest.isStandalone = true;
      log.sync(Logs.append(log, "after it"));
    }
  }

  @Test
  void recoveryBeginsAtTheManifestsSegmentAndDeletesTheOlderOnes() throws IOException {
    SegmentedLog log = open();
    Logs.append(log, "discarded");
    beginCheckpoint(log);
    log.sync(Logs.append(log, "kept"));
    String discarded = segments().getFirst().toString();
    crash(CrashPolicy.PROCESS_KILL);

    open().close();

    assertThat(recovered).containsExactly("kept");
    assertThat(disk.getPath(discarded)).doesNotExist();
  }

  @Test
  void powerLossMayEmptyTheManifestsSegment() {
    SegmentedLog log = open();
    Logs.append(log, "discarded");
    log.release(beginCheckpoint(log));
    crash(CrashPolicy.LOSE_UNSYNCED);

    try (SegmentedLog reopened = open()) {
      assertThat(recovered).isEmpty();
      reopened.sync(Logs.append(reopened, "later"));
    }

    open().close();
    assertThat(recovered).containsExactly("later");
  }

  @Test
  void idleRestartsLeaveNoFilesBehind() throws IOException {
    open().close();
    open().close();
    int files = files().size();

    for (int restart = 0; restart < 5; restart++) {
      open().close();
    }

    assertThat(files()).hasSize(files);
  }

  @Test
  void missingFirstSegmentIsCorruption() throws IOException {
    try (SegmentedLog log = open()) {
      Logs.append(log, "first");
      log.roll();
      log.sync(Logs.append(log, "second"));
    }
    Files.delete(segments().getFirst());

    assertThatThrownBy(this::open)
        .isInstanceOf(CorruptionException.class)
        .hasMessageContaining("is missing");
  }

  @Test
  void emptiedSegmentThatWasForcedIsCorruption() throws IOException {
    SegmentedLog log = open();
    log.sync(Logs.append(log, "durable"));
    crash(CrashPolicy.PROCESS_KILL);
    Files.write(segments().getLast(), new byte[0]);

    assertThatThrownBy(this::open).isInstanceOf(CorruptionException.class);
  }

  @Test
  void standaloneLogIsConverted() {
    writeStandaloneLog();

    open().close();

    assertThat(recovered).containsExactly("after it");
    assertThat(manifest.isStandalone).isFalse();
    assertThat(directory().resolve("OLDEST")).doesNotExist();
    open().close();
    assertThat(recovered).endsWith("after it");
  }

  @Test
  void failedRecoveryConvertsNothing() {
    writeStandaloneLog();

    assertThatIllegalStateException()
        .isThrownBy(() ->
            open(() -> {
              throw new IllegalStateException("the records do not fit");
            }));

    assertThat(manifest.isStandalone).isTrue();
    assertThat(directory().resolve("OLDEST")).exists();
    open().close();
    assertThat(recovered).containsExactly("after it");
  }

  @Test
  void replayChangesNothing() throws IOException {
    writeStandaloneLog();
    List<Path> standalone = files();
    SegmentedLog.replayWithManifest(directory(), manifest, this::take);
    assertThat(recovered).containsExactly("after it");
    assertThat(files()).isEqualTo(standalone);

    open().close();
    List<Path> converted = files();
    recovered.clear();
    SegmentedLog.replayWithManifest(directory(), manifest, this::take);

    assertThat(recovered).endsWith("after it");
    assertThat(files()).isEqualTo(converted);
  }

  @Test
  void failedSyncOfANameEndsTheLog() {
    SegmentedLog log = open();
    Logs.append(log, "first");
    long segment = log.roll();
    disk.inject(FileFault.ioError(), operation -> operation.kind() == OperationKind.FORCE);

    assertThatThrownBy(() -> log.syncName(segment)).isInstanceOf(StorageException.class);

    assertThat(log.isWritable()).isFalse();
  }

  @Test
  void failedSyncOfTheFirstNameFailsTheOpeningAndUnlocksTheDirectory() {
    disk.inject(
        FileFault.ioError(),
        operation ->
            operation.kind() == OperationKind.FORCE
                && Files.exists(directory().resolve("000001.log")));

    assertThatThrownBy(this::open).isInstanceOf(StorageException.class);

    assertThat(manifest.start).isZero();
    disk.clearFaults();
    open().close();
  }
}
