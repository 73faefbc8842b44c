package io.ashlar.raft.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.raft.core.Persist;
import io.ashlar.raft.storage.MemberStorage;
import io.ashlar.raft.wire.EncodedEntries;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.files.FileFault;
import io.ashlar.testkit.files.OperationKind;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Tag;

/**
 * Runs the event loop in the middle of the disk thread's file operations. A simulation cannot do
 * that, because it runs each task as a whole.
 */
@Tag("long")
@Tag("generated")
class DiskWriterModelTest {
  private static final int SEGMENT_BYTES = 1 << 12;
  private static final int CHANGES = 60;

  private final CrashFileSystem disk = CrashFileSystem.create();
  private final Queue<Runnable> diskThread = new ArrayDeque<>();
  private final Queue<Runnable> loop = new ArrayDeque<>();
  private final List<Throwable> failures = new ArrayList<>();

  /** For each callback, the term that it relies on and what a power loss would have left. */
  private final List<Report> reports = new ArrayList<>();

  private SeededRandom random;
  private DiskWriter writer;
  private long term;
  private int changes;

  private record Report(int number, long term, CrashFileSystem image) {}

  @Seeds(10)
  void callbacksComeInOrderAndOnlyForDurableChanges(SeededRandom seeded) {
    random = seeded;
    MemberStorage storage = MemberStorage.open(disk.getPath("/raft"), SEGMENT_BYTES);
    writer = new DiskWriter(storage, diskThread::add, loop::add, () -> {}, failures::add);
    boolean fails = random.nextInt(3) == 0;
    if (fails) {
      disk.injectAt(1 + random.nextInt(3), FileFault.ioError(), OperationKind.FORCE);
    }
    disk.onOperation(operation -> runLoop());

    while (changes < CHANGES || !diskThread.isEmpty() || !loop.isEmpty()) {
      runLoop();
      if (!diskThread.isEmpty()) {
        diskThread.remove().run();
      }
    }
    writer.close();
    diskThread.remove().run();

    assertThat(failures).hasSize(fails ? 1 : 0);
    assertThat(fails || reports.size() == CHANGES).as("every change is reported").isTrue();
    assertThat(reports).extracting(Report::number).isSorted().doesNotHaveDuplicates();
    for (Report report : reports) {
      try (MemberStorage found = MemberStorage.open(report.image.getPath("/raft"), SEGMENT_BYTES)) {
        assertThat(found.stored().term()).isGreaterThanOrEqualTo(report.term);
      }
    }
  }

  private void runLoop() {
    while (!loop.isEmpty() && random.nextInt(4) > 0) {
      loop.remove().run();
    }
    while (changes < CHANGES && random.nextInt(5) < 2) {
      int number = ++changes;
      boolean writes = random.nextBoolean();
      long needed = writes ? ++term : term;
      Runnable report =
          () ->
              reports.add(
                  new Report(number, needed, disk.crash(CrashPolicy.LOSE_UNSYNCED, random)));
      if (writes) {
        Persist persist = new Persist(needed, needed, 0, null, List.of());
        writer.add(storage -> storage.write(persist, EncodedEntries.of(List.of())), report);
      } else {
        writer.afterEarlier(report);
      }
    }
  }
}
