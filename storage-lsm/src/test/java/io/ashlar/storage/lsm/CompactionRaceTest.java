package io.ashlar.storage.lsm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.FileFault;
import io.ashlar.testkit.files.OperationKind;
import io.ashlar.testkit.random.SeededRandom;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Something else happens to a store in the middle of a compaction, and always in the same place: a
 * compaction asks its filter about each value, so the filter does it.
 */
class CompactionRaceTest {
  /** More than a compaction writes before it looks whether it shall stop. */
  private static final int KEYS = 3000;

  private Runnable whileCompacting = () -> {};
  private Runnable whileLinking = () -> {};

  private final CrashFileSystem disk =
      CrashFileSystem.builder().sleeper(nanos -> whileLinking.run()).build();
  private LsmStore store = open(disk.getPath("/db"));

  private LsmStore open(Path directory) {
    SeededRandom ids = SeededRandom.of(disk.operationCount());
    LsmOptions options =
        Buffered.options()
            .memoryBytes(1 << 20)
            .memTableBytes(16 << 10)
            .tableBytes(4096)
            .compactionThreads(2)
            .random(() -> { // A compaction draws an id when it begins each output table.
              Runnable now = whileCompacting;
              whileCompacting = () -> {};
              now.run();
              return ids.nextLong();
            })
            .executor(Runnable::run)
            .build();
    return LsmStore.open(directory, options);
  }

  @AfterEach
  void close() {
    store.close();
  }

  private void fill() {
    for (int i = 0; i < KEYS; i++) {
      store.put(key(i), new byte[20]);
    }
    store.flush();
  }

  private static byte[] key(int number) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
  }

  private static List<Integer> keys(LsmStore store) {
    List<Integer> keys = new ArrayList<>();
    try (LsmIterator iterator = store.iterator()) {
      for (iterator.seekToFirst(); iterator.isValid(); iterator.next()) {
        keys.add(ByteBuffer.wrap(iterator.key()).getInt());
      }
    }
    return keys;
  }

  private static List<Integer> all() {
    return IntStream.range(0, KEYS).boxed().toList();
  }

  /**
   * Guards against the fault of pull request 320 in Fjall's lsm-tree, where the store was unusable
   * afterwards.
   */
  @Test
  void clearingTheStoreDuringACompactionClearsIt() {
    fill();
    whileCompacting =
        () -> {
          for (int i = 0; i < 5; i++) { // So many tables that they want to be compacted, too.
            store.deleteRange(key(0), key(KEYS));
            store.flush();
          }
        };

    store.compact();

    assertThat(keys(store)).isEmpty();
    store.put(key(7), new byte[20]);
    assertThat(keys(store)).containsExactly(7);
  }

  @Test
  void aTableIsNotMovedBetweenTwoTablesThatAreBeingMerged() {
    for (int key : List.of(100, 900)) {
      store.put(key(key), new byte[20]);
      store.compactRange(key(key), key(key));
    }
    whileCompacting =
        () -> {
          for (int i = 500; i < 505; i++) { // So many tables that they go where the others are.
            store.put(key(i), new byte[20]);
            store.flush();
          }
        };

    store.compact();

    store.put(key(600), new byte[20]);
    assertThat(keys(store)).containsExactly(100, 500, 501, 502, 503, 504, 600, 900);
  }

  @Test
  void aCompactionKeepsNoMemtableThatIsFlushedMeanwhile() {
    fill();
    store.put(key(0), new byte[5000]);
    store.flush();
    long[] kept = {-1};
    whileCompacting =
        () -> {
          store.put(key(1), new byte[5000]);
          store.flush();
          kept[0] = store.stats().iteratorBytes();
        };

    store.compact();

    assertThat(kept[0]).isZero();
  }

  @Test
  void aBackupHasTheTablesThatACompactionReplacesMeanwhile() throws InterruptedException {
    fill();
    Thread compaction = new Thread(store::compact);
    whileLinking = () -> startAndAwait(compaction, Thread.State.WAITING);
    disk.injectAt(2, FileFault.delay(Duration.ofNanos(1)), OperationKind.LINK);

    store.backup(disk.getPath("/copy"));

    compaction.join();
    assertThat(keys(store)).isEqualTo(all());
    try (LsmStore copy = open(disk.getPath("/copy"))) {
      assertThat(keys(copy)).isEqualTo(all());
    }
  }

  @Test
  void writesContinueDuringABackup() throws InterruptedException {
    fill();
    boolean[] isDone = {false};
    Thread flush =
        new Thread(() -> {
          store.put(key(KEYS), new byte[20]);
          store.flush();
          isDone[0] = true;
        });
    boolean[] wasDone = {false};
    whileLinking =
        () -> {
          startAndAwait(flush, Thread.State.WAITING);
          wasDone[0] = isDone[0];
        };
    disk.injectAt(2, FileFault.delay(Duration.ofNanos(1)), OperationKind.LINK);

    store.backup(disk.getPath("/copy"));

    flush.join();
    assertThat(wasDone[0]).isTrue();
    try (LsmStore copy = open(disk.getPath("/copy"))) {
      assertThat(keys(copy)).isEqualTo(all());
    }
  }

  @Test
  void closeCancelsACompactionAndDeletesItsOutput() throws Exception {
    fill();
    List<Path> tables = tables();
    Thread closing = new Thread(store::close);
    whileCompacting = () -> startAndAwait(closing, Thread.State.TIMED_WAITING);

    assertThatIllegalStateException().isThrownBy(store::compact);

    closing.join();
    assertThat(tables()).isEqualTo(tables);
    store = open(disk.getPath("/db"));
    assertThat(keys(store)).isEqualTo(all());
  }

  /** Returns when the thread waits, or has ended because nothing kept it. */
  private static void startAndAwait(Thread thread, Thread.State waiting) {
    thread.start();
    while (thread.getState() != waiting && thread.isAlive()) {
      Thread.onSpinWait();
    }
  }

  private List<Path> tables() throws IOException {
    try (Stream<Path> files = Files.list(disk.getPath("/db"))) {
      return files.filter(file -> file.toString().endsWith(".sst")).sorted().toList();
    }
  }
}
