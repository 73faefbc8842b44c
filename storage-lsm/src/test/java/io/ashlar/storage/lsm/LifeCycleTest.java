package io.ashlar.storage.lsm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.Durability;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.lsm.background.Maintenance;
import io.ashlar.storage.lsm.generated.StoreModel;
import io.ashlar.storage.lsm.spi.KeyComparator;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.files.FileFault;
import io.ashlar.testkit.files.OperationKind;
import io.ashlar.testkit.random.SeededRandom;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** Opening, closing, and what may and may not be done when. */
class LifeCycleTest {
  private static final byte[] KEY = {1};
  private static final byte[] VALUE = {2};

  private final CrashFileSystem disk = CrashFileSystem.create();
  private final Path directory = disk.getPath("/db");

  private static LsmOptionsBuilder small() {
    return Buffered.options()
        .memoryBytes(1 << 20)
        .memTableBytes(4096)
        .random(SeededRandom.of(1))
        .executor(Runnable::run);
  }

  @Test
  void rejectsEverythingAfterClose() {
    LsmStore store = LsmStore.open(directory, small().build());
    store.put(KEY, VALUE);
    LsmIterator iterator = store.iterator();
    Snapshot snapshot = store.snapshot();
    iterator.seekToFirst();

    store.close();

    assertThatIllegalStateException().isThrownBy(() -> store.get(KEY));
    assertThatIllegalStateException().isThrownBy(() -> store.put(KEY, VALUE));
    assertThatIllegalStateException().isThrownBy(() -> store.merge(KEY, VALUE));
    assertThatIllegalStateException().isThrownBy(store::iterator);
    assertThatIllegalStateException().isThrownBy(store::snapshot);
    assertThatIllegalStateException().isThrownBy(store::flush);
    assertThatIllegalStateException().isThrownBy(store::compact);
    assertThatIllegalStateException().isThrownBy(store::verify);
    assertThatIllegalStateException().isThrownBy(store::stats);
    assertThatIllegalStateException().isThrownBy(() -> snapshot.get(KEY));
    assertThatIllegalStateException().isThrownBy(iterator::next);
    assertThatIllegalStateException().isThrownBy(iterator::value);
    snapshot.close();
    iterator.close();
    iterator.close();
    store.close();
  }

  @Test
  void hasDescriptiveStringRepresentations() {
    try (LsmStore store = LsmStore.open(directory, small().build())) {
      store.put(KEY, VALUE);
      Snapshot snapshot = store.snapshot();
      LsmIterator iterator = snapshot.iterator();

      assertThat(store).hasToString("LsmStore[/db]");
      assertThat(snapshot).hasToString("Snapshot[sequence=1]");
      assertThat(iterator).hasToString("LsmIterator[nowhere]");
      iterator.seekToFirst();
      assertThat(iterator).hasToString("LsmIterator[0x01]");
      iterator.close();
      assertThat(iterator).hasToString("LsmIterator[closed]");
      snapshot.close();
      assertThat(snapshot).hasToString("Snapshot[closed]");
    }
  }

  @Test
  void doesNotCreateAStoreOverALogWithoutAManifest() throws IOException {
    LsmStore.open(directory, small().build()).close();
    try (LsmStore store = LsmStore.open(directory, small().build())) {
      store.put(KEY, VALUE);
    }
    Files.delete(directory.resolve("CURRENT"));

    assertThatThrownBy(() -> LsmStore.open(directory, small().build()))
        .isInstanceOf(CorruptionException.class)
        .hasMessage("/db has tables or logs, but /db/CURRENT is missing");
  }

  @Test
  void closesWhileAWriterIsStalled() throws Exception {
    Queue<Runnable> neverRun = new ArrayDeque<>();
    LsmStore store =
        LsmStore.open(
            directory, small().executor(neverRun::add).closeTimeout(Duration.ofMillis(1)).build());
    CompletableFuture<Void> writer =
        CompletableFuture.runAsync(() -> {
          while (true) {
            store.put(KEY, new byte[1000]);
          }
        });
    while (store.stats().memTables() < LsmOptions.MEMTABLES) {
      Thread.onSpinWait();
    }

    store.close();

    assertThatThrownBy(() -> writer.get(30, TimeUnit.SECONDS))
        .hasCauseInstanceOf(IllegalStateException.class);
  }

  @Test
  void rejectsAWriteThatWouldStall() {
    Queue<Runnable> neverRun = new ArrayDeque<>();
    WriteOptions failFast = Buffered.WRITES.with(StallPolicy.failFast());
    LsmOptions options =
        small().executor(neverRun::add).closeTimeout(Duration.ZERO).writeOptions(failFast).build();
    try (LsmStore store = LsmStore.open(directory, options)) {
      int[] written = {0};

      assertThatThrownBy(
              () -> {
                for (; written[0] < 1000; written[0]++) {
                  store.put(new byte[] {(byte) written[0]}, new byte[1000]);
                }
              })
          .isInstanceOfSatisfying(
              WriteStallException.class, e -> assertThat(e.retryAfter()).isPositive());
      assertThat(store.get(new byte[] {(byte) written[0]})).as("not written").isNull();

      neverRun.forEach(Runnable::run);
      store.put(KEY, VALUE);
      assertThat(store.get(KEY)).isEqualTo(VALUE);
    }
  }

  @Test
  void stalledWriteTimesOutDespiteIntermittentProgress() throws Exception {
    AtomicLong passed = new AtomicLong();
    Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    AtomicReference<Runnable> meanwhile = new AtomicReference<>(() -> {});
    CrashFileSystem slow =
        CrashFileSystem.builder().sleeper(nanos -> meanwhile.get().run()).build();
    LsmOptions options =
        small()
            .executor(tasks::add)
            .closeTimeout(Duration.ZERO)
            .ticker(() -> System.nanoTime() + passed.get())
            .build();
    try (LsmStore store = LsmStore.open(slow.getPath("/db"), options)) {
      store.put(KEY, new byte[3000]);
      store.put(KEY, new byte[3000]); // Each takes the place of two memtables.
      WriteOptions anHour = Buffered.WRITES.with(StallPolicy.maxWait(Duration.ofHours(1)));
      FutureTask<Void> late = write(store, anHour);
      Thread writer = start(late);
      awaitParkedIn(Maintenance.class, writer);
      meanwhile.set(() -> {
        awaitParkedIn(CommitPipeline.class, start(write(store, Buffered.WRITES)));
        awaitParkedIn(CommitPipeline.class, start(write(store, Buffered.WRITES)));
        tasks.remove().run();
        awaitParkedIn(CommitPipeline.class, writer);
        passed.set(Duration.ofHours(2).toNanos());
      });
      slow.injectAt(1, FileFault.delay(Duration.ofNanos(1)), OperationKind.WRITE);

      store.put(KEY, VALUE);

      assertThatThrownBy(() -> late.get(30, TimeUnit.SECONDS))
          .hasCauseInstanceOf(WriteStallException.class);
    }
  }

  private static FutureTask<Void> write(LsmStore store, WriteOptions options) {
    return new FutureTask<>(() -> {
      store.write(new WriteBatch().put(KEY, new byte[3000]), options);
      return null;
    });
  }

  private static Thread start(Runnable write) {
    Thread thread = new Thread(write);
    thread.setDaemon(true);
    thread.start();
    return thread;
  }

  /**
   * Waits until a thread is parked in a method of the given class. The thread's state is not
   * enough: a writer that a flush has woken up is also WAITING for the lock of {@link Maintenance}.
   */
  private static void awaitParkedIn(Class<?> type, Thread thread) {
    while (!isParkedIn(type, thread.getStackTrace())) {
      Thread.onSpinWait();
    }
  }

  private static boolean isParkedIn(Class<?> type, StackTraceElement[] stack) {
    return stack.length > 0
        && stack[0].getMethodName().equals("park")
        && Arrays.stream(stack)
            .map(StackTraceElement::getClassName)
            .filter(name -> name.startsWith("io.ashlar."))
            .limit(1)
            .anyMatch(type.getName()::equals);
  }

  /** Guards against this pitfall: a failed fsync is tried again. */
  @Test
  void isReadOnlyAfterAFailedFsync() {
    try (LsmStore store = LsmStore.open(directory, small().build())) {
      store.put(KEY, VALUE);
      disk.injectAt(1, FileFault.ioError(), OperationKind.FORCE);

      assertThatThrownBy(() -> store.write(batch(3), WriteOptions.sync()))
          .isInstanceOf(StorageException.class);

      assertThatThrownBy(() -> store.put(KEY, VALUE))
          .hasMessageContaining("read-only")
          .hasMessageEndingWith(": Input/output error");
      assertThat(store.get(KEY)).isEqualTo(VALUE);
      assertThat(store.stats().isWritable()).isFalse();
      assertThatThrownBy(store::close)
          .as("the first write was acknowledged, and is not durable")
          .hasRootCauseMessage("Input/output error");
    }

    try (LsmStore store = LsmStore.open(directory, small().build())) {
      store.put(KEY, VALUE);
    }
  }

  private static WriteBatch batch(int key) {
    return new WriteBatch().put(new byte[] {(byte) key}, VALUE);
  }

  @Test
  void keepsUnloggedWritesWhenClosed() {
    LsmOptions options =
        small().writeOptions(WriteOptions.ofDefaults().with(Durability.NONE)).build();
    try (LsmStore store = LsmStore.open(directory, options)) {
      store.put(KEY, VALUE);
    }

    CrashFileSystem after = disk.crash(CrashPolicy.LOSE_UNSYNCED, SeededRandom.of(1));
    try (LsmStore store = LsmStore.open(after.getPath("/db"), options)) {
      assertThat(store.get(KEY)).isEqualTo(VALUE);
    }
  }

  @Test
  void keepsUnloggedWritesWhenAnInterruptedThreadClosesIt() {
    AtomicBoolean isClosed = new AtomicBoolean();
    Thread closing = Thread.currentThread();
    Executor waiting =
        task ->
            new Thread(
                    () -> {
                      while (closing.getState() == Thread.State.RUNNABLE && !isClosed.get()) {
                        Thread.onSpinWait();
                      }
                      task.run();
                    })
                .start();
    WriteOptions unlogged = WriteOptions.ofDefaults().with(Durability.NONE);
    LsmStore store =
        LsmStore.open(directory, small().executor(waiting).writeOptions(unlogged).build());
    store.put(KEY, VALUE);
    closing.interrupt();

    store.close();

    isClosed.set(true);
    assertThat(Thread.interrupted()).isTrue();
    try (LsmStore again = LsmStore.open(directory, small().build())) {
      assertThat(again.get(KEY)).isEqualTo(VALUE);
    }
  }

  @Test
  void closeReportsLostUnloggedWrites() {
    Queue<Runnable> neverRun = new ArrayDeque<>();
    WriteOptions unlogged = WriteOptions.ofDefaults().with(Durability.NONE);
    LsmOptions options =
        small().executor(neverRun::add).closeTimeout(Duration.ZERO).writeOptions(unlogged).build();
    LsmStore store = LsmStore.open(directory, options);
    store.put(KEY, VALUE);

    assertThatThrownBy(store::close)
        .isInstanceOf(StorageException.class)
        .hasMessageContaining("Durability.NONE");
    LsmStore.open(directory, options).close();
  }

  /** They look like any other {@code *.log}: a backup leaves them out, a user tidies up. */
  @Test
  void detectsTheMissingLogOfAClosedStore() throws IOException {
    try (LsmStore store = LsmStore.open(directory, small().build())) {
      store.put(KEY, VALUE);
    }
    Files.delete(directory.resolve("000001.log"));

    for (int i = 0; i < 2; i++) { // It is not forgotten by the first attempt.
      assertThatThrownBy(() -> LsmStore.open(directory, small().build()))
          .isInstanceOf(CorruptionException.class)
          .hasMessageContaining("000001.log is missing")
          .hasMessageEndingWith("LsmStore.repair");
    }
  }

  @Test
  void isDurableWhenClosed() {
    try (LsmStore store = LsmStore.open(directory, small().build())) {
      store.put(KEY, VALUE);
    }

    CrashFileSystem after = disk.crash(CrashPolicy.LOSE_UNSYNCED, SeededRandom.of(1));
    try (LsmStore store = LsmStore.open(after.getPath("/db"), small().build())) {
      assertThat(store.get(KEY)).isEqualTo(VALUE);
    }
  }

  @Test
  void anEmptyBatchMakesEarlierWritesDurable() {
    try (LsmStore store = LsmStore.open(directory, small().build())) {
      store.put(KEY, VALUE);

      store.write(new WriteBatch(), WriteOptions.sync());

      CrashFileSystem after = disk.crash(CrashPolicy.LOSE_UNSYNCED, SeededRandom.of(1));
      try (LsmStore survivor = LsmStore.open(after.getPath("/db"), small().build())) {
        assertThat(survivor.get(KEY)).isEqualTo(VALUE);
      }
    }
  }

  @Test
  void readsWithoutWritingWhenReadOnly() {
    try (LsmStore store = LsmStore.open(directory, small().build())) {
      store.put(KEY, VALUE);
    }
    long changes = disk.operationCount(OperationKind.WRITE);
    LsmOptions options = small().readOnly(true).build();
    try (LsmStore store = LsmStore.open(directory, options);
        LsmStore beside = LsmStore.open(directory, options)) {
      assertThat(store.get(KEY)).isEqualTo(VALUE);
      assertThat(beside.get(KEY)).isEqualTo(VALUE);
      assertThatThrownBy(() -> store.put(KEY, VALUE))
          .isInstanceOf(UnsupportedOperationException.class);
      assertThat(store.stats().isWritable()).isFalse();
    }
    assertThat(disk.operationCount(OperationKind.WRITE)).isEqualTo(changes);
  }

  @Test
  void createsAMissingStoreOnlyIfConfigured() {
    assertThatThrownBy(() -> LsmStore.open(directory, small().createIfMissing(false).build()))
        .isInstanceOf(StorageException.class);
    assertThatThrownBy(() -> LsmStore.open(directory, small().readOnly(true).build()))
        .isInstanceOf(StorageException.class);
  }

  @Test
  void persistsItsComparatorAndMergeOperatorNames() {
    LsmStore.open(directory, small().mergeOperator(StoreModel.APPEND).build()).close();
    KeyComparator other =
        new KeyComparator() {
          @Override
          public String name() {
            return "other.v1";
          }

          @Override
          public int compare(
              byte[] a, int aOffset, int aLength, byte[] b, int bOffset, int bLength) {
            return ByteBuffer.wrap(a, aOffset, aLength)
                .compareTo(ByteBuffer.wrap(b, bOffset, bLength));
          }
        };

    assertThatThrownBy(() -> LsmStore.open(directory, small().comparator(other).build()))
        .hasMessageContaining("other.v1");
    assertThatThrownBy(() -> LsmStore.open(directory, small().build()))
        .hasMessageEndingWith("has the merge operator append.v1, and was opened without one");
    LsmStore.open(directory, small().mergeOperator(StoreModel.APPEND).build()).close();
  }

  @Test
  void reclaimsSpaceWhileIdle() {
    Engine engine = new Engine(directory, small().build());
    WriteSide writeSide = engine.writeSide();
    for (int i = 0; i < 100; i++) {
      writeSide.write(batch(i).put(new byte[] {(byte) i}, new byte[50]), Buffered.WRITES);
    }
    writeSide.compact(null);
    for (int i = 0; i < 100; i++) {
      writeSide.write(new WriteBatch().delete(new byte[] {(byte) i}), Buffered.WRITES);
    }
    writeSide.flush();
    writeSide.runPeriodicCheck();
    assertThat(engine.stats().tableBytes()).as("data was written").isPositive();

    writeSide.runPeriodicCheck();

    assertThat(engine.stats().tableBytes()).isZero();
    engine.close();
  }

  @Test
  void anIteratorSeesAllWritesUpToItsSequenceNumber() {
    Engine engine = new Engine(directory, small().build());
    WriteSide writeSide = engine.writeSide();
    writeSide.write(batch(1), Buffered.WRITES);
    AtomicBoolean isWritten = new AtomicBoolean();
    Reads reads =
        new Reads(
            engine.tree,
            engine.options,
            engine.clock,
            () -> {
              if (!isWritten.getAndSet(true)) {
                writeSide.flush();
                writeSide.write(batch(2), Buffered.WRITES);
              }
              return engine.publication.visible();
            });

    try (LsmIterator iterator = reads.iterator(ReadOptions.ofDefaults(), Reads.NOW)) {
      iterator.seekToLast();
      assertThat(iterator.key()).containsExactly(2);
    }
    engine.close();
  }

  @Test
  void rejectsInvalidWritesAndAcceptsTheLongestKey() {
    try (LsmStore store = LsmStore.open(directory, small().build())) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> store.put(new byte[WriteBatch.MAX_KEY_BYTES + 1], VALUE))
          .withMessageContaining("65536");
      assertThatIllegalArgumentException().isThrownBy(() -> store.merge(KEY, VALUE));
      assertThatIllegalArgumentException().isThrownBy(() -> store.put(KEY, VALUE, Duration.ZERO));

      byte[] longest = new byte[WriteBatch.MAX_KEY_BYTES];
      store.put(longest, new byte[300_000]);
      assertThat(store.get(longest)).hasSize(300_000);
      store.flush();
      assertThat(store.get(longest)).hasSize(300_000);
    }
  }

  /**
   * Fails if closing returns normally without an fsync, because a power loss would then remove the
   * write.
   */
  @Test
  void closeSyncsTheLogOfAFailedStore() {
    try (LsmStore store = LsmStore.open(directory, small().build())) {
      store.put(KEY, VALUE);
      disk.inject(FileFault.noSpace(), operation -> operation.path().contains("MANIFEST"));
      assertThatThrownBy(store::flush).isInstanceOf(StorageException.class);
      assertThat(store.stats().isWritable()).isFalse();
    }

    CrashFileSystem after = disk.crash(CrashPolicy.LOSE_UNSYNCED, SeededRandom.of(1));
    try (LsmStore store = LsmStore.open(after.getPath("/db"), small().build())) {
      assertThat(store.get(KEY)).isEqualTo(VALUE);
    }
  }

  /** Fails if a shutdown hook's close returns while another thread's close is still flushing. */
  @Test
  void closeWaitsForACloseInProgress() throws Exception {
    AtomicReference<Runnable> beforeTask = new AtomicReference<>(() -> {});
    Executor executor =
        task -> {
          beforeTask.getAndSet(() -> {}).run();
          task.run();
        };
    LsmStore store = LsmStore.open(directory, small().executor(executor).build());
    store.write(batch(1), WriteOptions.ofDefaults().with(Durability.NONE));
    FutureTask<CrashFileSystem> hook =
        new FutureTask<>(() -> {
          store.close();
          return disk.crash(CrashPolicy.PROCESS_KILL, SeededRandom.of(1));
        });
    beforeTask.set(() -> {
      Thread thread = new Thread(hook);
      thread.start();
      while (thread.isAlive() && thread.getState() != Thread.State.WAITING) {
        Thread.onSpinWait();
      }
    });

    store.close();

    try (LsmStore again = LsmStore.open(hook.get().getPath("/db"), small().build())) {
      assertThat(again.get(new byte[] {1})).isEqualTo(VALUE);
    }
  }

  /**
   * Fails if only an accepted write retries the failed flush, because the throttle rejects every
   * write.
   */
  @Test
  void rejectedWriteRetriesTheFailedFlush() {
    AtomicLong nanos = new AtomicLong();
    LsmOptions options =
        small().memoryBytes(16 << 20).memTableBytes(1 << 20).ticker(nanos::get).build();
    WriteBatch large = new WriteBatch().put(KEY, new byte[600_000]);
    WriteOptions failFast = Buffered.WRITES.with(StallPolicy.failFast());
    try (LsmStore store = LsmStore.open(directory, options)) {
      disk.inject(
          FileFault.ioError(),
          operation ->
              operation.path().endsWith(".sst") && operation.kind() == OperationKind.WRITE);
      store.write(large, failFast);
      disk.clearFaults();
      nanos.addAndGet(TimeUnit.MINUTES.toNanos(1));
      assertThatThrownBy(() -> store.write(large, failFast))
          .isInstanceOf(WriteStallException.class);

      store.write(large, failFast);
    }
  }
}
