package io.ashlar.storage.lsm.generated;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.lsm.Buffered;
import io.ashlar.storage.lsm.LsmIterator;
import io.ashlar.storage.lsm.LsmOptions;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.storage.lsm.LsmView;
import io.ashlar.storage.lsm.Snapshot;
import io.ashlar.storage.lsm.WriteBatch;
import io.ashlar.storage.lsm.spi.KeyComparator;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/**
 * Threads move money between accounts, each in one batch, while others add it up in every way there
 * is to read, and the tree is flushed, compacted and pruned under them. The sum is always the same.
 */
@Tag("jdk")
@Tag("generated")
class ConcurrencyTest {
  private static final int TRANSFERS = Tier.select(4_000, 20_000, 1_000_000);
  private static final int ACCOUNTS = 200;
  private static final int WRITERS = 3;
  private static final long EACH = 1000;

  @TempDir Path directory;

  @Seeds(1)
  void everyReaderSeesWholeBatchesOnly(SeededRandom random) throws Exception {
    LsmOptions options =
        Buffered.options()
            .memoryBytes(2 << 20)
            .memTableBytes(32 << 10)
            .compactionThreads(3)
            .build();
    ExecutorService threads = Executors.newCachedThreadPool();
    try (LsmStore store = LsmStore.open(directory, options)) {
      WriteBatch accounts = new WriteBatch();
      for (int i = 0; i < ACCOUNTS; i++) {
        accounts.put(key(i), number(EACH));
      }
      store.write(accounts);

      List<CompletableFuture<Void>> writers = new ArrayList<>();
      for (int i = 0; i < WRITERS; i++) {
        int writer = i;
        SeededRandom own = random.fork("writer " + i);
        writers.add(CompletableFuture.runAsync(() -> transfer(store, writer, own), threads));
      }
      CompletableFuture<Void> allWritten =
          CompletableFuture.allOf(writers.toArray(new CompletableFuture<?>[0]));
      CompletableFuture<Integer> iterating =
          CompletableFuture.supplyAsync(() -> addUp(store, allWritten), threads);
      CompletableFuture<Integer> snapshots =
          CompletableFuture.supplyAsync(() -> readSnapshots(store, allWritten), threads);
      CompletableFuture.runAsync(
              () -> {
                while (!allWritten.isDone()) {
                  store.compact();
                }
              },
              threads)
          .get(120, TimeUnit.SECONDS);

      allWritten.get(60, TimeUnit.SECONDS);
      int sums = iterating.get(60, TimeUnit.SECONDS) + snapshots.get(60, TimeUnit.SECONDS);
      assertThat(sum(store)).isEqualTo(ACCOUNTS * EACH);
      assertThat(sums).isPositive();
      assertThat(store.stats().snapshots()).isZero();
    } finally {
      threads.shutdownNow();
    }
  }

  /** More threads than cores race on a few keys, while the writers flush and compact. */
  @Seeds(value = 4, quick = 1)
  void conditionalWritesAreAtomicAndReadsAreNeverStale(SeededRandom random) throws Exception {
    int steps = Tier.select(150, 500, 20_000);
    LsmOptions options =
        Buffered.options()
            .memoryBytes(1 << 20)
            .memTableBytes(4_096L << random.nextInt(4))
            .comparator(random.nextBoolean() ? new Jitter(300) : KeyComparator.bytewise())
            .executor(Runnable::run)
            .build();
    AtomicIntegerArray acknowledged = new AtomicIntegerArray(WRITERS);
    AtomicIntegerArray winners = new AtomicIntegerArray(steps + 1);
    AtomicInteger contested = new AtomicInteger();
    ExecutorService threads = Executors.newCachedThreadPool();
    try (LsmStore store = LsmStore.open(CrashFileSystem.create().getPath("/db"), options)) {
      List<CompletableFuture<Void>> tasks = new ArrayList<>();
      for (int i = 0; i < WRITERS; i++) {
        int writer = i;
        tasks.add(
            CompletableFuture.runAsync(
                () -> {
                  for (int step = 1; step <= steps; step++) {
                    int claim = contested.get();
                    if (claim <= steps
                        && store.putIfAbsent(key(ACCOUNTS + claim), number(writer))) {
                      assertThat(winners.incrementAndGet(claim))
                          .as("winners of putIfAbsent")
                          .isOne();
                      contested.incrementAndGet();
                    }
                    store.update(key(-1), old -> number(orZero(old) + 1));
                    store.write(
                        new WriteBatch()
                            .deleteRange(key(2 * writer), key(2 * writer + 2))
                            .put(key(2 * writer), number(step))
                            .put(key(-2), new byte[step % 50 == 0 ? 5_000 : 0])
                            .put(key(2 * writer + 1), number(step)));
                    acknowledged.set(writer, step);
                    assertThat(orZero(store.get(key(2 * writer + 1)))).isEqualTo(step);
                  }
                },
                threads));
      }
      CompletableFuture<Void> allWritten =
          CompletableFuture.allOf(tasks.toArray(new CompletableFuture<?>[0]));
      for (int i = 0; i < 4; i++) {
        int way = i;
        tasks.add(
            CompletableFuture.runAsync(
                () -> {
                  for (int turn = 0; !allWritten.isDone(); turn++) {
                    readPair(store, turn % WRITERS, acknowledged.get(turn % WRITERS), way);
                    if (turn % 200 == 0) {
                      LockSupport.parkNanos(
                          100_000); // Waking up preempts another thread at a random point.
                    }
                  }
                },
                threads));
      }
      for (CompletableFuture<Void> task : tasks) {
        task.get(Tier.select(60, 60, 1_200), TimeUnit.SECONDS);
      }
      assertThat(number(store.get(key(-1)))).isEqualTo((long) WRITERS * steps);
    } finally {
      threads.shutdownNow();
    }
  }

  private static void readPair(LsmStore store, int writer, int acknowledged, int way) {
    byte[] first = key(2 * writer);
    byte[] second = key(2 * writer + 1);
    List<byte[]> pair = new ArrayList<>();
    switch (way) {
      case 0 -> pair.addAll(Collections.nCopies(2, store.get(first)));
      case 1 -> pair.addAll(store.getAll(List.of(first, second)));
      case 2 -> {
        try (Snapshot snapshot = store.snapshot()) {
          pair.add(snapshot.get(first));
          pair.add(snapshot.get(second));
        }
      }
      default -> {
        try (LsmIterator iterator = store.iterator()) {
          for (byte[] key : List.of(first, second)) {
            iterator.seek(key);
            pair.add(
                iterator.isValid() && Arrays.equals(iterator.key(), key) ? iterator.value() : null);
          }
        }
      }
    }
    if (orZero(pair.get(0)) < acknowledged || orZero(pair.get(0)) != orZero(pair.get(1))) {
      throw new AssertionError(
          "read %s and %s in way %s after write %s"
              .formatted(orZero(pair.get(0)), orZero(pair.get(1)), way, acknowledged));
    }
  }

  private static long orZero(byte[] bytes) {
    return bytes == null ? 0 : number(bytes);
  }

  /** Each writer has accounts of its own, so that no transfer overwrites another one. */
  private static void transfer(LsmStore store, int writer, SeededRandom random) {
    for (int i = 0; i < TRANSFERS / WRITERS; i++) {
      int from = writer + WRITERS * random.nextInt(ACCOUNTS / WRITERS);
      int to = writer + WRITERS * random.nextInt(ACCOUNTS / WRITERS);
      long amount = random.nextInt(10);
      if (from != to) {
        WriteBatch batch = new WriteBatch();
        batch.put(key(from), number(number(store.get(key(from))) - amount));
        batch.put(key(to), number(number(store.get(key(to))) + amount));
        store.write(batch);
      }
    }
  }

  private static int addUp(LsmStore store, CompletableFuture<Void> until) {
    int sums = 0;
    for (; !until.isDone(); sums++) {
      assertThat(sum(store)).isEqualTo(ACCOUNTS * EACH);
    }
    return sums;
  }

  private static int readSnapshots(LsmStore store, CompletableFuture<Void> until) {
    List<byte[]> keys = new ArrayList<>();
    for (int i = 0; i < ACCOUNTS; i++) {
      keys.add(key(i));
    }
    int sums = 0;
    for (; !until.isDone(); sums++) {
      try (Snapshot snapshot = store.snapshot()) {
        long one = keys.stream().mapToLong(key -> number(snapshot.get(key))).sum();
        long all = snapshot.getAll(keys).stream().mapToLong(ConcurrencyTest::number).sum();
        assertThat(one).isEqualTo(ACCOUNTS * EACH);
        assertThat(all).isEqualTo(ACCOUNTS * EACH);
        assertThat(sum(snapshot)).isEqualTo(ACCOUNTS * EACH);
      }
    }
    return sums;
  }

  private static long sum(LsmView view) {
    long forwards = 0;
    long backwards = 0;
    try (LsmIterator iterator = view.iterator()) {
      for (iterator.seekToFirst(); iterator.isValid(); iterator.next()) {
        forwards += iterator.value(ByteBuffer::getLong);
      }
      for (iterator.seekToLast(); iterator.isValid(); iterator.prev()) {
        backwards += iterator.value(ByteBuffer::getLong);
      }
    }
    assertThat(backwards).isEqualTo(forwards);
    return forwards;
  }

  private static byte[] key(int account) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(account).array();
  }

  private static byte[] number(long value) {
    return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
  }

  private static long number(byte[] bytes) {
    return ByteBuffer.wrap(bytes).getLong();
  }
}
