package io.ashlar.testkit.recovery;

import static io.ashlar.testkit.recovery.SampleRecords.assertHolds;
import static io.ashlar.testkit.recovery.SampleRecords.assertPrefix;
import static io.ashlar.testkit.recovery.SampleRecords.assertSame;
import static io.ashlar.testkit.recovery.SampleRecords.assertSuffix;
import static io.ashlar.testkit.recovery.SampleRecords.equalSized;
import static io.ashlar.testkit.recovery.SampleRecords.record;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.files.FileFault;
import io.ashlar.testkit.files.OperationKind;
import io.ashlar.testkit.recovery.CrashRecorder.Crash;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/**
 * Crash recovery and corruption tests for a write-ahead log. Extend this class to run them against
 * your log.
 *
 * <p>After a crash, recovery must return a <em>prefix</em> of the appended records that includes
 * every acknowledged record. After any other corruption, it must either return a prefix or report
 * that the log is corrupt. It never returns a record that was not appended, a record after a
 * missing one, or one that had become obsolete.
 *
 * <p>A prefix is required because a record may depend on those before it. A subclass implements
 * {@link #open} and {@link #corruption()}; {@link RecoverableLog} is the adapter to the log. The
 * log should be opened with small segments, so that the records here fill several.
 *
 * <p>The tests inject these faults:
 *
 * <ul>
 *   <li><b>truncation</b>: the last file ends at any byte, like the torn tail that a killed process
 *       leaves;
 *   <li><b>flip</b>: any one bit of any byte is wrong, as from a decaying disk;
 *   <li><b>hole</b>: any 512-byte sector is zero although later ones were written (reordered
 *       writes), or a whole file is missing;
 *   <li><b>stale record</b>: a recycled file still holds valid records of its earlier incarnation
 *       past the end of the new ones, or comes back whole when the new incarnation is corrupted;
 *   <li><b>append after corruption</b>: the log is appended to after a torn tail or a hole, and
 *       then reopened. The new records must survive, and the old records that followed the
 *       corruption must not reappear;
 *   <li><b>power loss</b> at every file operation of writing, recycling and recovering, under every
 *       {@link CrashPolicy};
 *   <li><b>short writes</b>, and a <b>failed fsync</b>, after which nothing may be acknowledged.
 * </ul>
 *
 * <p>Corruption must never make recovery allocate more than {@link #maximumRecoveryAllocation()}.
 *
 * <p>Two of the rules are often forgotten. Programs act upon the records that recovery
 * <em>returns</em>, so these must be durable when the log is open, even if they were never
 * acknowledged: after a mere kill of the process, a record may still be readable and yet be lost by
 * the next power loss. Also, a crash during recycling may leave all of the old records, none, or
 * only the <em>newest</em> ones. Replaying those records again is harmless, whereas replaying an
 * old record without its successors would undo later changes.
 *
 * <p>The list of faults is based on Pillai et al., "All File Systems Are Not Created Equal", OSDI
 * 2014; on telling a torn tail from corruption: Alagappan et al., "Protocol-Aware Recovery for
 * Consensus-Based Storage", FAST 2018; on failed fsyncs: Rebello et al., "Can Applications Recover
 * from fsync Failures?", ATC 2020.
 */
public abstract class WriteAheadLogContract {
  private static final int INCARNATIONS = 12;

  /** For subclasses. */
  protected WriteAheadLogContract() {}

  /**
   * Opens the log in a directory, recovering what it holds.
   *
   * @param directory an existing directory of a {@link CrashFileSystem}, empty for a new log; the
   *     directory itself is durable
   * @return the log, open for appending after the recovered records
   * @throws IOException if the log cannot be opened
   */
  protected abstract RecoverableLog open(Path directory) throws IOException;

  /** {@return the exception by which {@link #open} reports a corrupt log} */
  protected abstract Class<? extends Throwable> corruption();

  /**
   * Returns the number of records that a test appends, of 1 to 300 bytes each.
   *
   * @return 24 unless overridden, at least 6; the running time grows quadratically with this number
   */
  protected int records() {
    return 24;
  }

  /**
   * Returns the crashes that the log claims to survive.
   *
   * @return by default, all policies except {@link CrashPolicy#GROWTH_LOST}, which a log cannot
   *     survive if it syncs a growing file with {@code force(false)}. A log that preallocates its
   *     files should add that policy
   */
  protected List<CrashPolicy> policies() {
    List<CrashPolicy> policies = new ArrayList<>(List.of(CrashPolicy.values()));
    policies.remove(CrashPolicy.GROWTH_LOST);
    return policies;
  }

  /**
   * Returns the file that the log wrote last, which a crash may leave torn.
   *
   * @param files all files of the log, sorted by name
   * @return the last of them unless overridden
   */
  protected Path last(List<Path> files) {
    return files.getLast();
  }

  /**
   * Returns the maximum amount of memory that recovery may allocate on the calling thread. A log
   * that trusts a corrupted length field may allocate gigabytes. Whether that causes an {@link
   * OutOfMemoryError} depends on the heap size, so the tests measure allocation directly.
   *
   * @return a number of bytes on the heap, 64 MiB unless overridden
   */
  protected long maximumRecoveryAllocation() {
    return 64L << 20;
  }

  // Without corruption

  /**
   * Acknowledged records are recovered, in order, over many incarnations of the log.
   *
   * @throws IOException if the log fails unexpectedly
   */
  @Test
  public void recoversWhatWasAcknowledged() throws IOException {
    CrashFileSystem disk = LogDisk.empty();
    List<byte[]> expected = new ArrayList<>();
    for (int incarnation = 0; incarnation < INCARNATIONS; incarnation++) {
      try (RecoverableLog log = open(LogDisk.directory(disk))) {
        assertSame(expected, log.recovered(), "incarnation " + incarnation);
        for (int i = 0; i < Math.max(1, records() / INCARNATIONS); i++) {
          byte[] record = record(expected.size());
          expected.add(record);
          log.append(record);
        }
        log.sync();
      }
    }
    assertRecovers(expected, disk, "at last");
  }

  /**
   * Short writes lose no bytes.
   *
   * @throws IOException if the log fails unexpectedly
   */
  @Test
  public void writesEveryByteWhenTheChannelTakesFew() throws IOException {
    CrashFileSystem disk = LogDisk.empty();
    disk.inject(FileFault.shortTransfer(5), operation -> true);
    try (RecoverableLog log = open(LogDisk.directory(disk))) {
      appendAll(log);
    }
    assertRecovers(SampleRecords.first(records()), disk, "after short reads and writes");
  }

  // Corrupted files

  /**
   * If the unsynced last file is truncated at any byte, recovery returns a prefix of the records. A
   * longer file never yields a shorter prefix.
   *
   * @throws IOException if the log fails unexpectedly
   */
  @Test
  public void recoversAPrefixWhenCutAtAnyByte() throws IOException {
    CrashFileSystem disk = writtenWithoutSync();
    Path last = last(LogDisk.files(disk));
    byte[] whole = Files.readAllBytes(last);
    int previous = 0;
    for (int size = 0; size <= whole.length; size++) {
      String corruption = last + " cut to " + size;
      CrashFileSystem cut = LogDisk.with(disk, last, Arrays.copyOf(whole, size));
      List<byte[]> found = recover(cut, corruption);
      assertPrefix(SampleRecords.first(records()), found, corruption);
      assertTrue(found.size() >= previous, () -> corruption + " lost a record an earlier cut kept");
      previous = found.size();
    }
    assertEquals(records(), previous, "records of the whole log");
  }

  /**
   * A log with one wrong bit recovers a prefix or says that it is corrupt.
   *
   * @throws IOException if the log fails unexpectedly
   */
  @Test
  public void neverReturnsAWrongRecordWhenAnyByteIsFlipped() throws IOException {
    List<byte[]> appended = SampleRecords.first(records());
    LogDisk.flipEveryByte(
        written(), (disk, corruption) -> recoverPrefixOrCorruption(appended, disk, corruption));
  }

  /**
   * Recovery returns no record that follows a zeroed sector or a missing file.
   *
   * @throws IOException if the log fails unexpectedly
   */
  @Test
  public void neverReturnsARecordFromBehindAHole() throws IOException {
    List<byte[]> appended = SampleRecords.first(records());
    LogDisk.makeEveryHole(
        written(), (disk, corruption) -> recoverPrefixOrCorruption(appended, disk, corruption));
  }

  /**
   * Records appended after a torn tail are recovered, wherever the tail was torn.
   *
   * @throws IOException if the log fails unexpectedly
   */
  @Test
  public void keepsWhatIsAppendedAfterATornTail() throws IOException {
    CrashFileSystem disk = writtenWithoutSync();
    List<byte[]> appended = SampleRecords.first(records());
    Path last = last(LogDisk.files(disk));
    byte[] whole = Files.readAllBytes(last);
    for (int cut = 0; cut <= whole.length; cut++) {
      byte[] shorter = Arrays.copyOf(whole, cut);
      appendAndRecover(appended, LogDisk.with(disk, last, shorter), last + " cut to " + cut);
      byte[] zeroed = Arrays.copyOf(shorter, whole.length);
      appendAndRecover(appended, LogDisk.with(disk, last, zeroed), last + " zeros from " + cut);
    }
  }

  /**
   * Records that follow a hole do not reappear when the log is appended to.
   *
   * @throws IOException if the log fails unexpectedly
   */
  @Test
  public void keepsWhatIsAppendedAfterAHoleAndNothingFromBehindIt() throws IOException {
    CrashFileSystem disk = LogDisk.empty();
    List<byte[]> appended = new ArrayList<>();
    try (RecoverableLog log = open(LogDisk.directory(disk))) {
      appendEqualSized(log, 'o', records(), appended);
    }
    Path last = last(LogDisk.files(disk));
    byte[] whole = Files.readAllBytes(last);
    for (int hole = 0; hole < whole.length; hole++) {
      byte[] holed = LogDisk.zeroed(whole, hole, 16);
      appendAndRecover(appended, LogDisk.with(disk, last, holed), last + ", 16 zeros at " + hole);
    }
  }

  // Files used again

  /**
   * Recovery never returns a stale record from a recycled file, wherever the new records end.
   *
   * @throws IOException if the log fails unexpectedly
   */
  @Test
  public void neverReturnsAStaleRecordOfARecycledSegment() throws IOException {
    CrashFileSystem disk = LogDisk.empty();
    try (RecoverableLog log = open(LogDisk.directory(disk))) {
      for (char incarnation = 'a'; incarnation <= 'c'; incarnation++) {
        List<byte[]> appended = new ArrayList<>();
        for (int i = 0; i < records(); i++) {
          appended.add(equalSized(incarnation, i));
          log.append(appended.get(i));
          log.sync();
          assertRecovers(
              appended, LogDisk.image(disk), i + 1 + " records of incarnation " + incarnation);
        }
        log.recycle();
        assertRecovers(List.of(), LogDisk.image(disk), "incarnation " + incarnation + " recycled");
      }
    }
  }

  /**
   * A log that is corrupted after it was recycled does not fall back to its earlier incarnation.
   *
   * @throws IOException if the log fails unexpectedly
   */
  @Test
  public void neverFallsBackToAnEarlierIncarnationWhenCorrupted() throws IOException {
    CrashFileSystem disk = LogDisk.empty();
    try (RecoverableLog log = open(LogDisk.directory(disk))) {
      appendEqualSized(log, 'o', records() / 2, new ArrayList<>());
      log.recycle();
      LogDisk.Check findsNothing =
          (corrupted, corruption) -> recoverPrefixOrCorruption(List.of(), corrupted, corruption);
      LogDisk.flipEveryByte(LogDisk.image(disk), findsNothing);
      LogDisk.makeEveryHole(LogDisk.image(disk), findsNothing);
      for (int i = 0; i < 2; i++) {
        log.append(record(i));
      }
      log.sync();
    }
    LogDisk.makeEveryHole(
        LogDisk.image(disk),
        (corrupted, corruption) ->
            recoverPrefixOrCorruption(SampleRecords.first(2), corrupted, corruption));
  }

  // Power loss

  /**
   * A power loss at any file operation leaves a prefix with every acknowledged record.
   *
   * @throws IOException if the log fails unexpectedly
   */
  @Test
  public void keepsEveryAcknowledgedRecordThroughPowerLossAtEveryOperation() throws IOException {
    crashesOfAppending(3).forEach(this::assertSurvived);
  }

  /**
   * A power loss while a log is recycled, or after, loses nothing acknowledged and brings nothing
   * obsolete back.
   *
   * @throws IOException if the log fails unexpectedly
   */
  @Test
  public void recyclesThroughPowerLossAtEveryOperation() throws IOException {
    CrashFileSystem disk = LogDisk.empty();
    CrashRecorder crashRecorder = new CrashRecorder(disk, policies());
    try (RecoverableLog log = open(LogDisk.directory(disk))) {
      for (int i = 0; i < records(); i++) {
        crashRecorder.append(log, record(i));
        crashRecorder.sync(log);
        if (i % (records() / 3) == records() / 3 - 1) {
          crashRecorder.recycle(log);
        }
      }
    }
    crashRecorder.crashesToTheEnd().forEach(this::assertSurvived);
  }

  /**
   * Recovered records are durable, and a power loss at any operation of recovery loses no
   * acknowledged record.
   *
   * @throws IOException if the log fails unexpectedly
   */
  @Test
  public void keepsWhatItRecoversThroughPowerLossAtEveryOperation() throws IOException {
    SplittableRandom random = new SplittableRandom(7);
    int[] turn = {0};
    for (Crash first : crashesOfAppending(1)) {
      CrashFileSystem disk = first.image();
      List<Crash> crashes = new ArrayList<>();
      disk.onOperation(operation -> {
        if (CrashRecorder.changes(operation)) {
          CrashPolicy policy = policies().get(turn[0]++ % policies().size());
          String what = first.what() + ", then in recovery " + policy + " at " + operation;
          crashes.add(first.again(what, disk.crash(policy, random)));
        }
      });

      List<byte[]> found = recover(disk, first.what());

      assertRecovers(found, LogDisk.image(disk), first.what() + ", recovered once before");
      crashes.forEach(this::assertSurvived);
    }
  }

  private List<Crash> crashesOfAppending(int recordsPerSync) throws IOException {
    CrashFileSystem disk = LogDisk.empty();
    CrashRecorder crashRecorder = new CrashRecorder(disk, policies());
    try (RecoverableLog log = open(LogDisk.directory(disk))) {
      for (int i = 0; i < records(); i++) {
        crashRecorder.append(log, record(i));
        if (i % recordsPerSync == recordsPerSync - 1) {
          crashRecorder.sync(log);
        }
      }
    }
    return crashRecorder.crashesToTheEnd();
  }

  private void assertSurvived(Crash crash) {
    List<byte[]> found = recover(crash.image(), crash.what());
    if (crash.whileRecycling()) {
      assertSuffix(crash.appended(), found, crash.what() + " while recycling");
    } else {
      assertPrefix(crash.appended(), found, crash.what());
      assertHolds(crash.acknowledged(), found, crash.what());
    }
  }

  // Errors

  /**
   * After a failed fsync, the log acknowledges no record that a power loss can destroy.
   *
   * @throws IOException if the log fails unexpectedly
   */
  @Test
  public void acknowledgesNothingThatAFailedFsyncHasLost() throws IOException {
    CrashFileSystem counted = LogDisk.empty();
    try (RecoverableLog log = open(LogDisk.directory(counted))) {
      appendAll(log);
    }
    for (long nth = 1; nth <= counted.operationCount(OperationKind.FORCE); nth++) {
      CrashFileSystem disk = LogDisk.empty();
      disk.injectAt(nth, FileFault.ioError(), OperationKind.FORCE);
      int acknowledged = acknowledgedDespiteErrors(disk);
      String what = "force " + nth + " failed";
      List<byte[]> found = recover(LogDisk.image(disk), what);
      assertPrefix(SampleRecords.first(records()), found, what);
      assertHolds(acknowledged, found, what);
    }
  }

  private int acknowledgedDespiteErrors(CrashFileSystem disk) {
    int acknowledged = 0;
    try (RecoverableLog log = open(LogDisk.directory(disk))) {
      for (int i = 0; i < records(); i++) {
        try {
          log.append(record(i));
          log.sync();
          acknowledged = i + 1;
        } catch (IOException | RuntimeException rejected) {
          if (i + 1 == records()) {
            return acknowledged;
          }
        }
      }
    } catch (IOException | RuntimeException failedToOpenOrClose) {
      return acknowledged;
    }
    return acknowledged;
  }

  // Writing and recovering

  /** A disk with a log of all records, each acknowledged. */
  private CrashFileSystem written() throws IOException {
    CrashFileSystem disk = LogDisk.empty();
    try (RecoverableLog log = open(LogDisk.directory(disk))) {
      appendAll(log);
    }
    disk.sync();
    return disk;
  }

  /**
   * Returns a disk whose log has all records but has not synced them, if the log allows that. Tests
   * of torn tails need it, because a log may report the loss of synced records as corruption.
   */
  private CrashFileSystem writtenWithoutSync() throws IOException {
    CrashFileSystem disk = LogDisk.empty();
    try (RecoverableLog log = open(LogDisk.directory(disk))) {
      for (int i = 0; i < records(); i++) {
        log.append(record(i));
      }
    }
    disk.sync();
    // A log that keeps unsynced records in memory has written nothing that could be torn.
    return recovered(LogDisk.image(disk), "without a sync").size() == records() ? disk : written();
  }

  private void appendAll(RecoverableLog log) throws IOException {
    for (int i = 0; i < records(); i++) {
      log.append(record(i));
      log.sync();
    }
  }

  private static void appendEqualSized(
      RecoverableLog log, char kind, int count, List<byte[]> appended) throws IOException {
    for (int i = 0; i < count; i++) {
      appended.add(equalSized(kind, i));
      log.append(appended.get(i));
    }
    log.sync();
  }

  private List<byte[]> recovered(CrashFileSystem disk, String what) throws IOException {
    AllocationMeter meter = AllocationMeter.start();
    try (RecoverableLog log = open(LogDisk.directory(disk))) {
      return List.copyOf(log.recovered());
    } finally {
      assertAllocationWithinLimit(meter, what);
    }
  }

  private void assertAllocationWithinLimit(AllocationMeter meter, String what) {
    long allocated = meter.bytes();
    long maximum = maximumRecoveryAllocation();
    assertTrue(
        allocated <= maximum,
        () -> what + ": recovery allocated " + allocated + " bytes, more than " + maximum);
  }

  /** Recovers a log in a state in which it must not be called corrupt. */
  private List<byte[]> recover(CrashFileSystem disk, String what) {
    try {
      return recovered(disk, what);
    } catch (IOException | RuntimeException | OutOfMemoryError e) {
      return fail(what + ": recovery failed", e);
    }
  }

  private void assertRecovers(List<byte[]> expected, CrashFileSystem disk, String what) {
    assertSame(expected, recover(disk, what), what);
  }

  private void recoverPrefixOrCorruption(
      List<byte[]> appended, CrashFileSystem disk, String corruption) {
    try {
      assertPrefix(appended, recovered(disk, corruption), corruption);
    } catch (IOException | RuntimeException | OutOfMemoryError e) {
      if (!corruption().isInstance(e)) {
        fail(corruption + ": neither a prefix nor " + corruption().getSimpleName(), e);
      }
    }
  }

  private void appendAndRecover(List<byte[]> appended, CrashFileSystem disk, String corruption)
      throws IOException {
    List<byte[]> expected;
    byte[] added = equalSized('x', 0);
    AllocationMeter meter = AllocationMeter.start();
    try (RecoverableLog log = open(LogDisk.directory(disk))) {
      expected = new ArrayList<>(log.recovered());
      assertPrefix(appended, expected, corruption);
      log.append(added);
      log.sync();
      expected.add(added);
    } catch (IOException | RuntimeException | OutOfMemoryError e) {
      if (!corruption().isInstance(e)) {
        fail(corruption, e);
      }
      return;
    } finally {
      assertAllocationWithinLimit(meter, corruption);
    }
    assertRecovers(expected, LogDisk.image(disk), corruption + ", then appended");
  }
}
