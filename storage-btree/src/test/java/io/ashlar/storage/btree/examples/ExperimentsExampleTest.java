package io.ashlar.storage.btree.examples;

import static io.ashlar.storage.log.StorageCodec.ints;
import static io.ashlar.storage.log.StorageCodec.strings;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.btree.BTreeOptions;
import io.ashlar.storage.btree.BTreeStore;
import io.ashlar.storage.btree.Isolation;
import io.ashlar.storage.btree.ReadView;
import io.ashlar.storage.btree.Snapshot;
import io.ashlar.storage.btree.Transaction;
import io.ashlar.storage.btree.Tree;
import io.ashlar.storage.log.StorageCodec;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.files.FileOperation;
import io.ashlar.testkit.files.OperationKind;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The course's experiments on database internals. Each prints its result. */
@Timeout(120)
class ExperimentsExampleTest {
  /** A disk in memory, which can lose power. */
  private final CrashFileSystem disk = CrashFileSystem.create();

  private final BTreeStore store = BTreeStore.open(disk.getPath("/bank"));

  @AfterEach
  void close() {
    store.close();
  }

  private void setBalance(int cents) {
    store.tree("accounts", strings(), ints()).put("Ann", cents);
  }

  private int balance(ReadView view) {
    return store.tree("accounts", strings(), ints()).at(view).get("Ann");
  }

  @Test
  void readerKeepsItsSnapshotWhileAWriterCommits() {
    setBalance(100);
    try (Snapshot reader = store.snapshot()) {
      System.out.println("before the commit: " + balance(reader));
      setBalance(70);
      int latest = store.read(this::balance);
      System.out.println("the open snapshot still reads " + balance(reader));
      System.out.println("a new snapshot reads " + latest);

      assertThat(balance(reader)).isEqualTo(100);
      assertThat(latest).isEqualTo(70);
    }
  }

  /** The versions of a key are not linked to each other: each is in the leaf of another root. */
  @Test
  void versionChainOfAKeyHasOneEntryForEachOpenSnapshot() {
    Deque<Snapshot> newestFirst = new ArrayDeque<>();
    for (int cents : new int[] {100, 70, 40, 90}) {
      setBalance(cents);
      if (cents != 70) {
        newestFirst.push(store.snapshot());
      }
    }

    String chain =
        newestFirst.stream()
            .map(view -> "v" + view.version() + ": " + balance(view))
            .collect(Collectors.joining(" -> "));
    System.out.println(chain + "; version 2 had no reader, and is already gone");

    assertThat(chain).isEqualTo("v4: 90 -> v3: 40 -> v1: 100");
    assertThat(store.verify().snapshotPages()).isEqualTo(2);
    newestFirst.forEach(Snapshot::close);
    assertThat(store.verify().snapshotPages()).isZero();
  }

  @Test
  void writeReachesTheLogAtItsCommitAndTheDataFileAtTheCheckpoint() {
    setBalance(100); // The files grow ahead of time.
    List<FileOperation> operations = new ArrayList<>();
    disk.onOperation(operations::add);

    try (Transaction tx = store.begin(Isolation.SERIALIZABLE)) {
      store.tree("accounts", strings(), ints()).in(tx).put("Ann", 70);
      System.out.println("put, in memory only: " + operations);
      assertThat(operations).isEmpty();

      tx.commit();
      System.out.println("commit: " + operations);
      assertThat(operations)
          .extracting(FileOperation::kind)
          .containsExactly(OperationKind.WRITE, OperationKind.FORCE);
      assertThat(operations).allMatch(operation -> operation.path().endsWith(".log"));
    }

    store.checkpoint();
    operations.removeIf(operation -> !operation.path().endsWith("pages"));
    System.out.println("checkpoint: " + operations);
    assertThat(operations).filteredOn(OperationKind.FORCE).hasSize(3);
  }

  @Test
  void checkpointShortensTheRecovery() {
    IntStream.rangeClosed(1, 1_000).forEach(this::setBalance);
    assertThat(recoverFromPowerLoss("without a checkpoint", 1_000)).isEqualTo(1_000);

    store.checkpoint();
    setBalance(1_001);
    assertThat(recoverFromPowerLoss("one commit after a checkpoint", 1_001)).isEqualTo(1);
  }

  private long recoverFromPowerLoss(String situation, int expectedBalance) {
    CrashFileSystem image = disk.crash(CrashPolicy.LOSE_UNSYNCED, new SplittableRandom(1));
    try (BTreeStore recovered = BTreeStore.open(image.getPath("/bank"))) {
      assertThat(recovered.tree("accounts", strings(), ints()).get("Ann"))
          .isEqualTo(expectedBalance);
      System.out.println(situation + ", recovery replays " + recovered.stats().recoveredCommits());
      return recovered.stats().recoveredCommits();
    }
  }

  /** Pages this small make even twelve rows need several levels. */
  static final BTreeOptions TINY_PAGES = BTreeOptions.builder().pageBytes(256).build();

  record CityEntry(String city, int id) {
    @Override
    public String toString() {
      return city + "/" + id;
    }
  }

  private static final StorageCodec<CityEntry> BY_CITY = StorageCodec.recordKeys(CityEntry.class);

  /** Stores each row under its id, and an index entry without a value under its city and id. */
  static void createUsers(BTreeStore store) {
    List<String> cities = List.of("Rome", "Oslo", "Bern", "Riga");
    store.useTransaction(tx -> {
      for (int id = 1; id <= 12; id++) {
        String city = cities.get(id % 4);
        rows(store).in(tx).put(id, city + ", " + "x".repeat(40));
        cities(store).in(tx).put(new CityEntry(city, id), "");
      }
    });
  }

  static Tree<Integer, String> rows(BTreeStore store) {
    return store.tree("users", ints(), strings());
  }

  static Tree<CityEntry, String> cities(BTreeStore store) {
    return store.tree("users by city", BY_CITY, strings());
  }

  @Test
  void clusteredIndexHoldsTheRowsAndASecondaryIndexTheirPrimaryKeys() {
    try (BTreeStore small = BTreeStore.open(disk.getPath("/users"), TINY_PAGES)) {
      createUsers(small);

      try (Snapshot view = small.snapshot()) {
        System.out.println(rows(small).at(view).shape(String::valueOf).toText());
        System.out.println(cities(small).at(view).shape(String::valueOf).toText());
        List<String> inOslo = new ArrayList<>();
        for (Map.Entry<CityEntry, String> match :
            cities(small).at(view).entriesWithPrefix("Oslo")) {
          // Each match costs a lookup in the clustered index.
          inOslo.add(rows(small).at(view).get(match.getKey().id()));
        }
        assertThat(inOslo).hasSize(3).allMatch(row -> row.startsWith("Oslo"));
      }
    }
  }

  /** Counts instead of timing: the writers that can finish while one long report is reading. */
  @Test
  void snapshotLetsWritersContinueAndAReadWriteLockDoesNot() {
    ReentrantReadWriteLock lock = new ReentrantReadWriteLock();
    AtomicInteger lockedWrites = new AtomicInteger();
    lock.readLock().lock(); // The report needs the lock to see consistent data.
    CompletableFuture.runAsync(
            () -> {
              for (int i = 0; i < 100 && lock.writeLock().tryLock(); i++) {
                lockedWrites.incrementAndGet();
                lock.writeLock().unlock();
              }
            })
        .join();
    lock.readLock().unlock();

    setBalance(0);
    try (Snapshot report = store.snapshot()) {
      CompletableFuture.runAsync(() -> IntStream.rangeClosed(1, 100).forEach(this::setBalance))
          .join();
      long snapshotWrites = store.stats().commits() - 1;
      System.out.printf(
          "writes during one report: %s with a read-write lock, %s with a snapshot; old pages retained: %s%n",
          lockedWrites, snapshotWrites, store.verify().snapshotPages());

      assertThat(lockedWrites).hasValue(0);
      assertThat(snapshotWrites).isEqualTo(100);
      assertThat(balance(report)).isZero();
    }
  }
}
