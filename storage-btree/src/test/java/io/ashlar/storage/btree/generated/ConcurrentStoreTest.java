package io.ashlar.storage.btree.generated;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.btree.BTreeOptions;
import io.ashlar.storage.btree.BTreeOptionsBuilder;
import io.ashlar.storage.btree.BTreeStore;
import io.ashlar.storage.btree.ConflictException;
import io.ashlar.storage.btree.Isolation;
import io.ashlar.storage.btree.Snapshot;
import io.ashlar.storage.btree.Stores;
import io.ashlar.storage.btree.Transaction;
import io.ashlar.storage.btree.Tree;
import io.ashlar.storage.btree.TreeReader;
import io.ashlar.storage.btree.TreeWriter;
import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.Durability;
import io.ashlar.storage.log.StorageCodec;
import io.ashlar.storage.log.StorageException;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import io.ashlar.testkit.random.Weight;
import io.ashlar.testkit.recovery.ConcurrentWritesContract;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;

/** Transactions conflict on a shared total, while checkpoints run in the background. */
@Tag("generated")
class ConcurrentStoreTest extends ConcurrentWritesContract<BTreeStore> {
  private static final int TOTAL = WRITERS;

  ConcurrentStoreTest() {
    require("conflict");
  }

  private static TreeWriter<Integer, Integer> counters(Transaction tx) {
    return Stores.storeOf(tx).tree("counters", StorageCodec.ints(), StorageCodec.ints()).in(tx);
  }

  @Override
  protected int rounds() {
    return Tier.select(2, 12, 1_000);
  }

  @Override
  protected BTreeStore open(Path directory, SeededRandom random) {
    BTreeOptionsBuilder options =
        BTreeOptions.builder()
            .pageBytes(256)
            .memoryBytes(16L << 10 << random.nextInt(4))
            .logBytes(4_096L << random.nextInt(3))
            .reserveBytes(0);
    return BTreeStore.open(directory, options.build());
  }

  /** Writers 0 and 1 share the total, so the others commit without conflicts. */
  @Override
  protected void write(BTreeStore store, int writer, int count, boolean isSynced) {
    boolean isInterrupted = count % 7 == 0;
    if (isInterrupted) {
      Thread.currentThread().interrupt();
    }
    store.useTransaction(
        count % 2 == 0 ? Isolation.SERIALIZABLE : Isolation.REPEATABLE_READ,
        tx -> {
          tx.setDurability(isSynced ? Durability.SYNC : Durability.OS_BUFFERED);
          TreeWriter<Integer, Integer> counters = counters(tx);
          assertThat(counters.getOrDefault(writer, 0)).isEqualTo(count - 1);
          counters.put(writer, count);
          if (writer < 2) {
            counters.put(TOTAL, counters.getOrDefault(TOTAL, 0) + 1);
          }
          Stores.tree(tx).put(count * WRITERS + writer, "v".repeat(count % 9 == 0 ? 400 : 60));
        });
    assertThat(Thread.interrupted()).isEqualTo(isInterrupted);
  }

  @Override
  protected int[] read(BTreeStore store) {
    return store.read(view -> {
      TreeReader<Integer, Integer> counters =
          store.tree("counters", StorageCodec.ints(), StorageCodec.ints()).at(view);
      int[] counts = IntStream.range(0, WRITERS).map(i -> counters.getOrDefault(i, 0)).toArray();
      assertThat(Stores.toMap(Stores.reader(view))).hasSize(IntStream.of(counts).sum());
      assertThat(counters.getOrDefault(TOTAL, 0)).isEqualTo(counts[0] + counts[1]);
      return counts;
    });
  }

  private enum Activity {
    COMPACT,
    VERIFY,
    CHECKPOINT,
    BACK_UP,
    @Weight(4)
    LOSE_A_CONFLICT,
    @Weight(4)
    SCAN,
    @Weight(22)
    READ
  }

  @Override
  protected void maintain(BTreeStore store, SeededRandom random) {
    switch (Choices.sample(random, Activity.class)) {
      case COMPACT -> store.compact();
      case VERIFY -> store.verify();
      case CHECKPOINT -> store.checkpoint();
      case BACK_UP -> {
        Path backup = CrashFileSystem.create().getPath("/backup");
        int[] before = read(store);
        store.backup(backup);
        try (BTreeStore copy = open(backup, random)) {
          assertThat(IntStream.of(read(copy)).sum())
              .isGreaterThanOrEqualTo(IntStream.of(before).sum());
        }
      }
      case LOSE_A_CONFLICT -> loseAConflict(store);
      case SCAN -> scan(store);
      case READ -> read(store);
    }
  }

  /** A scan of the handle finds the entries of one moment: no writer's count has a gap. */
  private static void scan(BTreeStore store) {
    int[] counts = new int[WRITERS];
    Stores.handle(store)
        .entries()
        .forEach(entry ->
            assertThat(entry.getKey() / WRITERS).isEqualTo(++counts[entry.getKey() % WRITERS]));
  }

  /** A conflict makes the commit of the winner visible, which may still wait for its fsync. */
  private void loseAConflict(BTreeStore store) {
    try (Transaction tx = store.begin(Isolation.SERIALIZABLE)) {
      tx.setDurability(Durability.OS_BUFFERED);
      IntStream.range(0, WRITERS).forEach(counters(tx)::get);
      counters(tx).put(TOTAL + 1, 0);
      read(store);
      tx.commit();
    } catch (ConflictException e) {
      count("conflict");
    }
    read(store);
  }

  @Override
  protected boolean hidesWritesUntilDurable() {
    return true;
  }

  @Override
  protected boolean reportsFault(RuntimeException failure) {
    return failure instanceof StorageException && !(failure instanceof CorruptionException);
  }

  /**
   * More threads than cores open and close snapshots, while commits free the pages of old versions.
   */
  @Seeds(value = 3, quick = 1)
  void snapshotsKeepTheirPagesAndNeverGoBack(SeededRandom random) {
    int commits = Tier.select(200, 700, 100_000);
    AtomicIntegerArray acknowledged = new AtomicIntegerArray(WRITERS);
    AtomicInteger writing = new AtomicInteger(WRITERS);
    BTreeOptions options =
        BTreeOptions.builder()
            .pageBytes(256)
            .memoryBytes(16 << 10)
            .logBytes(4_096L << random.nextInt(6))
            .durability(random.nextBoolean() ? Durability.SYNC : Durability.OS_BUFFERED)
            .reserveBytes(0)
            .build();
    try (BTreeStore store = BTreeStore.open(Stores.directory(CrashFileSystem.create()), options)) {
      Stores.put(store, 0, 400, "fills the cache");
      Stores.inParallel(
          2 * WRITERS,
          thread -> {
            for (int turn = 0; thread >= WRITERS && writing.get() > 0; turn++) {
              readPair(store, turn % WRITERS, acknowledged.get(turn % WRITERS), turn);
            }
            if (thread < WRITERS) {
              try {
                for (int count = 1; count <= commits; count++) {
                  writePair(store, thread, count);
                  acknowledged.set(thread, count);
                  readPair(store, thread, count, count);
                }
              } finally {
                writing.decrementAndGet();
              }
            }
          });
      assertThat(store.verify().snapshotPages()).isZero();
      assertThat(store.stats().openReaders()).isZero();
      assertThat(store.stats().dirtyBytes()).isZero();
    }
  }

  private enum Increment {
    UPDATE,
    COMPARE_AND_SET,
    TRANSACTION
  }

  /**
   * Threads share one handle. Its atomic writes compete with transactions for the same counters,
   * and its scans run while commits free the pages that they have read.
   */
  @Seeds(value = 10, quick = 1)
  void handleLosesNoIncrementBesideTransactions(SeededRandom seeded) {
    int keys = 150;
    int increments = Tier.select(60, 300, 10_000);
    try (BTreeStore store = open(Stores.directory(CrashFileSystem.create()), seeded)) {
      Tree<Integer, Integer> tree =
          store.tree("counters", StorageCodec.ints(), StorageCodec.ints());
      AtomicInteger created = new AtomicInteger();
      Stores.inParallel(
          WRITERS,
          thread -> {
            SeededRandom random = SeededRandom.of(seeded.seed() * WRITERS + thread);
            for (int key = 0; key < keys; key++) {
              created.addAndGet(tree.putIfAbsent(key, 0) ? 1 : 0);
            }
            for (int i = 0; i < increments; i++) {
              increment(store, tree, random.nextInt(2), Choices.sample(random, Increment.class));
              assertThat(tree.entries().descending().stream().map(Map.Entry::getKey).toList())
                  .isEqualTo(IntStream.range(0, keys).mapToObj(rank -> keys - 1 - rank).toList());
            }
          });

      assertThat(created).hasValue(keys);
      assertThat(tree.get(0) + tree.get(1)).isEqualTo(WRITERS * increments);
      assertThat(store.stats().openReaders()).isZero();
    }
  }

  private static void increment(
      BTreeStore store, Tree<Integer, Integer> tree, int key, Increment kind) {
    switch (kind) {
      case UPDATE -> tree.update(key, old -> old + 1);
      case TRANSACTION ->
          store.useTransaction(tx -> tree.in(tx).put(key, tree.at(tx).get(key) + 1));
      case COMPARE_AND_SET -> {
        int seen;
        do {
          seen = tree.get(key);
        } while (!tree.compareAndSet(key, seen, seen + 1));
      }
    }
  }

  private static void writePair(BTreeStore store, int writer, int count) {
    store.useTransaction(tx -> {
      counters(tx).put(writer, count);
      counters(tx).put(WRITERS + writer, count);
    });
  }

  private static void readPair(BTreeStore store, int writer, int acknowledged, int turn) {
    try (Snapshot snapshot = store.snapshot()) {
      TreeReader<Integer, Integer> counters =
          store.tree("counters", StorageCodec.ints(), StorageCodec.ints()).at(snapshot);
      int count = counters.getOrDefault(writer, 0);
      if (turn % 100 == 0) {
        LockSupport.parkNanos(100_000); // Waking up preempts another thread at a random point.
      }
      if (count < acknowledged
          || counters.getOrDefault(WRITERS + writer, 0) != count
          || Stores.reader(snapshot).get(turn % 400) == null) {
        throw new AssertionError(
            "a snapshot with "
                + count
                + " after commit "
                + acknowledged
                + " is stale or incomplete");
      }
    }
  }
}
