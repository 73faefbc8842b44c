package io.ashlar.storage.lsm.generated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ashlar.storage.log.Durability;
import io.ashlar.storage.log.StorageCodec;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.lsm.Buffered;
import io.ashlar.storage.lsm.Internals;
import io.ashlar.storage.lsm.LsmOptionsBuilder;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.storage.lsm.MemoryBudget;
import io.ashlar.storage.lsm.StallPolicy;
import io.ashlar.storage.lsm.WriteBatch;
import io.ashlar.storage.lsm.WriteOptions;
import io.ashlar.storage.lsm.background.MemTableQuota;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.files.FileFault;
import io.ashlar.testkit.files.OperationKind;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import io.ashlar.testkit.random.Weight;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Many stores are written concurrently in one small budget, on its real threads. Meanwhile the disk
 * of one store hangs or fails, and the others are closed, killed and opened again. Each store has a
 * disk of its own and one writer.
 */
@Isolated // It counts the threads of the process.
@Timeout(120)
@Tag("generated")
class SharedBudgetTest {
  private static final StorageCodec<Integer> KEYS = StorageCodec.ints();
  private static final int WRITERS = 3;

  /** For flushes, for compactions of stores that run up to three, and for short tasks. */
  private static final int MAX_THREADS = 4 + (3 + 1) + 3;

  private static final int MAX_BATCH_BYTES = 24 << 10;
  private static final StallPolicy BRIEF_WAIT = StallPolicy.maxWait(Duration.ofMillis(30));

  private enum Fault {
    /** Operations on tables block, so flushes and compactions hang. */
    HANGING_TABLES,
    /** All operations block, so the writer hangs too, and holds the store's lock. */
    HANGING_DISK,
    /** No table can be created. */
    NO_FILES,
    /** The store becomes read-only. */
    BROKEN_MANIFEST
  }

  /** Runs ahead of the real time, so that a failed flush is retried soon. */
  private final AtomicLong skippedNanos = new AtomicLong();

  private final List<Member> members = new ArrayList<>();
  private MemoryBudget budget;
  private MemTableQuota quota;

  @Seeds(value = 2_000, longTier = 3, quick = 1)
  void healthyStoresContinueWithinTheBudgetAndNothingIsLost(SeededRandom random) throws Exception {
    Set<Thread> threadsBefore = Thread.getAllStackTraces().keySet();
    budget = MemoryBudget.ofBytes(1L << 20 << random.nextInt(2));
    quota = Internals.quotaOf(budget);
    int stores = WRITERS * (2 + random.nextInt(7));
    while (members.size() <= stores) {
      members.add(new Member(SeededRandom.of(random.nextLong())));
    }

    Fault closesHungStores = Fault.values()[random.nextInt(Fault.values().length)];
    ExecutorService writers = Executors.newFixedThreadPool(WRITERS);
    try {
      for (Fault fault : Fault.values()) {
        List<Member> abandoned = fault == closesHungStores ? closeHungStores(random) : List.of();
        Member victim = members.remove(random.nextInt(members.size()));
        victim.suffer(fault);
        List<Future<?>> running = new ArrayList<>();
        for (int writer = 0; writer < WRITERS; writer++) {
          List<Member> own =
              members.subList(writer * stores / WRITERS, (writer + 1) * stores / WRITERS);
          SeededRandom choices = SeededRandom.of(random.nextLong());
          running.add(writers.submit(() -> write(own, choices)));
        }
        for (Future<?> writer : running) {
          writer.get();
        }
        abandoned.forEach(member -> member.diskResponds.complete(true));
        await().until(() -> threadsSince(threadsBefore).size() <= MAX_THREADS);
        victim.recover(fault);
        members.add(victim);
      }
    } finally {
      writers.shutdownNow();
    }

    for (Member member : members) {
      member.reopen();
      member.store.close();
    }
    assertThat(quota.usedBytes()).isZero();
    await().until(() -> threadsSince(threadsBefore).isEmpty());
  }

  /** Leaves more threads hanging than the budget has for flushes, in stores that are closed. */
  private List<Member> closeHungStores(SeededRandom random) throws Exception {
    List<Member> hung = new ArrayList<>();
    while (hung.size() < 5) {
      Member member = new Member(SeededRandom.of(random.nextLong()));
      member.options.closeTimeout(Duration.ofMillis(10));
      member.suffer(Fault.HANGING_TABLES);
      member.filling.get();
      member.store.close();
      if (!member.hasExecutor) {
        hung.add(member);
      }
    }
    return hung;
  }

  private static List<Thread> threadsSince(Set<Thread> before) {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> isOfBudget(thread) && !before.contains(thread))
        .toList();
  }

  private static boolean isOfBudget(Thread thread) {
    return thread.getName().startsWith("ashlar-lsm");
  }

  private enum Step {
    REOPEN,
    KILL,
    FLUSH,
    COMPACT,
    VERIFY,
    @Weight(145)
    WRITE
  }

  /** All writers together write three times what the memtables may hold. No write may fail. */
  private void write(List<Member> own, SeededRandom random) {
    for (long bytes = 0; bytes < budget.bytes() / 2; ) {
      Member member = own.get(random.nextInt(own.size()));
      switch (Choices.sample(random, Step.class)) {
        case REOPEN -> member.reopen();
        case KILL -> member.verifyAfterKill();
        case FLUSH -> member.store.flush();
        case COMPACT -> member.store.compact();
        case VERIFY -> member.verify(member.store);
        case WRITE -> bytes += member.write(WriteOptions.ofDefaults().with(member.durability));
      }
      // Each writer may have been admitted just below the limit, or be opening a killed store.
      assertThat(quota.usedBytes()).isLessThan(budget.bytes() / 2 + WRITERS * budget.bytes() / 8);
    }
    for (Member member : own) { // Compactions, too, must get past the victim.
      if (random.nextInt(own.size()) == 0) {
        member.store.compact();
      }
    }
  }

  /** A store with its disk and its model. */
  private final class Member {
    final CrashFileSystem disk = CrashFileSystem.create();
    final Map<Integer, byte[]> model = new HashMap<>();
    final SeededRandom random;
    final LsmOptionsBuilder options;
    final Durability durability;
    final boolean hasExecutor;
    CompletableFuture<Boolean> diskResponds;
    FutureTask<Boolean> filling;
    LsmStore store;

    Member(SeededRandom random) {
      this.random = random;
      durability = Durability.values()[random.nextInt(3)];
      hasExecutor = random.nextInt(6) == 0;
      options =
          Buffered.options()
              .memory(budget)
              .memTableBytes(budget.bytes() / 8 >> random.nextInt(5) / 2)
              .compactionThreads(1 + random.nextInt(3))
              .reserveBytes(0)
              .ticker(() -> System.nanoTime() + skippedNanos.get());
      if (hasExecutor) {
        options.executor(Runnable::run);
      }
      open();
    }

    void open() {
      store = LsmStore.open(disk.getPath("/db"), options.build());
    }

    /** Returns the size of the batch. */
    int write(WriteOptions writing) {
      Map<Integer, byte[]> changes = new HashMap<>();
      WriteBatch batch = new WriteBatch();
      int size = random.nextInt(20) == 0 ? MAX_BATCH_BYTES - 2_000 : 1_000;
      while (batch.sizeBytes() < size) {
        int key = random.nextInt(300);
        byte[] value = random.nextInt(10) == 0 ? null : new byte[random.nextInt(1_500)];
        changes.put(key, value);
        if (value == null) {
          batch.delete(KEYS.encode(key));
        } else {
          Arrays.fill(value, (byte) random.nextInt());
          batch.put(KEYS.encode(key), value);
        }
      }
      store.write(batch, writing);
      model.putAll(changes);
      return batch.sizeBytes();
    }

    /** Takes as much of the budget as the store can get with its fault. */
    void suffer(Fault fault) {
      reopen(); // A store that becomes read-only after unlogged writes would fail to close.
      CompletableFuture<Boolean> responds = new CompletableFuture<>();
      diskResponds = responds;
      AtomicInteger untilHang =
          new AtomicInteger(fault == Fault.HANGING_DISK ? random.nextInt(100) : random.nextInt(8));
      switch (fault) {
        case HANGING_TABLES, HANGING_DISK ->
            disk.afterOperation(each -> {
              // A direct executor would make the writers of other stores wait for this disk.
              if (!hasExecutor
                  && (fault == Fault.HANGING_DISK || each.path().endsWith(".sst"))
                  && untilHang.getAndDecrement() <= 0) {
                responds.join();
              }
            });
        case NO_FILES ->
            disk.inject(
                FileFault.tooManyOpenFiles(),
                each -> each.kind() == OperationKind.CREATE && each.path().endsWith(".sst"));
        case BROKEN_MANIFEST ->
            disk.inject(FileFault.ioError(), each -> each.path().contains("MANIFEST"));
      }
      filling = new FutureTask<>(this::fill, true);
      Thread writer = new Thread(filling);
      writer.setDaemon(true);
      writer.start();
      await()
          .pollInterval(Duration.ofMillis(5))
          .until(() -> filling.isDone() || writer.getState() == Thread.State.WAITING);
    }

    private void fill() {
      try {
        for (long bytes = 0; bytes < budget.bytes(); ) {
          bytes += write(Buffered.WRITES.with(BRIEF_WAIT));
        }
      } catch (StorageException expected) {
        // The store has all the memtables that it may have, or has failed.
      }
    }

    void recover(Fault fault) throws Exception {
      diskResponds.complete(true);
      filling.get();
      disk.clearFaults();
      disk.afterOperation(each -> {});
      skippedNanos.addAndGet(Duration.ofMinutes(2).toNanos());
      verify(store);
      if (fault == Fault.BROKEN_MANIFEST) {
        reopen();
      } else {
        store.flush();
      }
    }

    void reopen() {
      store.close();
      open();
      verify(store);
    }

    /** The copy joins the budget with the writes of its log. */
    void verifyAfterKill() {
      if (durability == Durability.NONE) {
        store.flush();
      }
      CrashFileSystem image = disk.crash(CrashPolicy.PROCESS_KILL, random);
      try (LsmStore recovered = LsmStore.open(image.getPath("/db"), options.build())) {
        verify(recovered);
      }
    }

    void verify(LsmStore actual) {
      List<byte[]> values = actual.getAll(IntStream.range(0, 300).mapToObj(KEYS::encode).toList());
      for (int key = 0; key < values.size(); key++) {
        assertThat(Arrays.equals(values.get(key), model.get(key))).as("key %s", key).isTrue();
      }
    }
  }
}
