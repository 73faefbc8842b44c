package io.ashlar.storage.btree.generated;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.btree.BTreeOptions;
import io.ashlar.storage.btree.BTreeStore;
import io.ashlar.storage.btree.Isolation;
import io.ashlar.storage.btree.Stores;
import io.ashlar.storage.btree.Transaction;
import io.ashlar.storage.btree.TreeWriter;
import io.ashlar.storage.log.Durability;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.files.FileOperation;
import io.ashlar.testkit.files.OperationKind;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import io.ashlar.testkit.recovery.DurableStore;
import io.ashlar.testkit.recovery.DurableStoreContract;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;

/** Power is lost before every file operation, and the store is recovered and checked. */
@Tag("generated")
class StorePowerLossTest extends DurableStoreContract {
  private static final AtomicLong IMAGES = new AtomicLong();

  @AfterAll
  static void printCount() {
    System.out.println(IMAGES + " crash images were recovered and checked");
  }

  @Override
  protected int commits() {
    return Tier.select(40, 100, 1_000);
  }

  @Override
  protected int sample() {
    return Tier.select(64, 16, 1);
  }

  @Override
  protected DurableStore open(Path directory) {
    return new Adapter(BTreeStore.open(directory, Stores.tiny().build()));
  }

  @Override
  protected void checkRecovered(DurableStore recovered, Path directory) {
    BTreeStore store = ((Adapter) recovered).store;
    Stores.put(store, 0, 1, "after the crash");
    assertThat(store.verify().snapshotPages()).isZero();
    IMAGES.incrementAndGet();
  }

  /**
   * A checkpoint must not end the mapping of its new log segment, or every commit would make a
   * system call. Writes into mapped memory are not file operations, so this test takes its images
   * after each commit.
   */
  @Seeds(value = 20, longTier = 4, quick = 1)
  void bufferedCommitsStayInMappedMemoryAcrossCheckpointsAndRecoverAsAPrefix(SeededRandom random) {
    CrashFileSystem disk = CrashFileSystem.builder().mapping().build();

    assertThat(crashAfterEachBufferedCommit(disk, random)).containsOnly(0L);
    assertThat(disk.mappingCount()).isPositive();
  }

  @Seeds(value = 20, longTier = 4, quick = 1)
  void bufferedCommitsRecoverAsAPrefixWithoutMappedMemory(SeededRandom random) {
    assertThat(crashAfterEachBufferedCommit(CrashFileSystem.create(), random)).doesNotContain(0L);
  }

  /** Returns the number of system calls with which each commit wrote to the log. */
  private static List<Long> crashAfterEachBufferedCommit(
      CrashFileSystem disk, SeededRandom random) {
    List<Long> writesOfCommits = new ArrayList<>();
    BTreeOptions options = BTreeOptions.builder().durability(Durability.OS_BUFFERED).build();
    Predicate<FileOperation> isLogWrite =
        OperationKind.WRITE.and(operation -> operation.path().toString().endsWith(".log"));
    AtomicLong logWrites = new AtomicLong();
    disk.onOperation(operation -> logWrites.addAndGet(isLogWrite.test(operation) ? 1 : 0));
    int checkpointInterval = random.nextInt(2, 8);
    int durableCommits = 0;
    try (BTreeStore store = BTreeStore.open(Stores.directory(disk), options)) {
      for (int commits = 1; commits <= 3 * checkpointInterval + 1; commits++) {
        long before = logWrites.get();
        Stores.handle(store).put(commits, "v".repeat(random.nextInt(3_000)));
        writesOfCommits.add(logWrites.get() - before);

        assertEveryCrashKeepsAPrefix(disk, durableCommits, commits);
        if (commits % checkpointInterval == 0) {
          store.checkpoint();
          durableCommits = commits;
        }
      }
    }
    return writesOfCommits;
  }

  private static void assertEveryCrashKeepsAPrefix(
      CrashFileSystem disk, int durableCommits, int commits) {
    for (CrashPolicy policy : CrashPolicy.values()) {
      Set<Integer> keys = Stores.afterCrash(disk, policy).keySet();
      assertThat(keys)
          .as("%s after commit %s", policy, commits)
          .hasSizeBetween(policy == CrashPolicy.PROCESS_KILL ? commits : durableCommits, commits)
          .containsExactlyElementsOf(IntStream.rangeClosed(1, keys.size()).boxed().toList());
    }
  }

  static final class Adapter implements DurableStore {
    final BTreeStore store;
    private Transaction tx;
    private int commits;

    Adapter(BTreeStore store) {
      this.store = store;
    }

    private TreeWriter<byte[], byte[]> tree() {
      tx = tx != null ? tx : store.begin(Isolation.SERIALIZABLE);
      return Stores.raw(store, "c").in(tx);
    }

    @Override
    public void put(byte[] key, byte[] value) {
      tree().put(key, value);
    }

    @Override
    public void delete(byte[] key) {
      tree().delete(key);
    }

    @Override
    public void commit() {
      commit(Durability.SYNC);
    }

    @Override
    public void commitUnsynced() {
      commit(Durability.OS_BUFFERED);
    }

    private void commit(Durability durability) {
      if (++commits % 30 == 0) {
        store.compact();
      }
      tx.setDurability(durability);
      tx.commit();
      tx = null;
    }

    @Override
    public List<Map.Entry<byte[], byte[]>> scan() {
      return store.read(
          view -> List.copyOf(Stores.toMap(Stores.raw(store, "c").at(view)).entrySet()));
    }

    @Override
    public void close() {
      store.close();
    }
  }
}
