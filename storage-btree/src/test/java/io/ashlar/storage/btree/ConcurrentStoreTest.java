package io.ashlar.storage.btree;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.Durability;
import io.ashlar.storage.log.StorageCodec;
import io.ashlar.storage.log.StorageException;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.recovery.ConcurrentWritesContract;
import java.nio.file.Path;
import java.util.stream.IntStream;

/** Transactions conflict on a shared total, while checkpoints run in the background. */
class ConcurrentStoreTest extends ConcurrentWritesContract<BTreeStore> {
  private static final int TOTAL = WRITERS;

  private static Tree<Integer, Integer> counters(Transaction tx) {
    return tx.tree("counters", StorageCodec.ints(), StorageCodec.ints());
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
    store.update(
        count % 2 == 0 ? Isolation.SERIALIZABLE : Isolation.REPEATABLE_READ,
        tx -> {
          tx.setDurability(isSynced ? Durability.SYNC : Durability.OS_BUFFERED);
          Tree<Integer, Integer> counters = counters(tx);
          assertThat(counters.getOrDefault(writer, 0)).isEqualTo(count - 1);
          counters.put(writer, count);
          if (writer < 2) {
            counters.put(TOTAL, counters.getOrDefault(TOTAL, 0) + 1);
          }
          Stores.tree(tx).put(count * WRITERS + writer, "v".repeat(count % 9 == 0 ? 400 : 60));
        });
  }

  @Override
  protected int[] read(BTreeStore store) {
    return store.read(view -> {
      TreeReader<Integer, Integer> counters =
          view.tree("counters", StorageCodec.ints(), StorageCodec.ints());
      int[] counts = IntStream.range(0, WRITERS).map(i -> counters.getOrDefault(i, 0)).toArray();
      assertThat(Stores.toMap(Stores.reader(view))).hasSize(IntStream.of(counts).sum());
      assertThat(counters.getOrDefault(TOTAL, 0)).isEqualTo(counts[0] + counts[1]);
      return counts;
    });
  }

  @Override
  protected void maintain(BTreeStore store, SeededRandom random) {
    switch (random.nextInt(30)) {
      case 0 -> store.compact();
      case 1 -> store.check();
      case 2 -> store.checkpoint();
      case 3 -> {
        Path backup = CrashFileSystem.create().getPath("/backup");
        store.backup(backup);
        try (BTreeStore copy = open(backup, random)) {
          read(copy);
        }
      }
      default -> read(store);
    }
  }

  @Override
  protected boolean hidesWritesUntilDurable() {
    return true;
  }

  @Override
  protected boolean reportsFault(RuntimeException failure) {
    return failure instanceof StorageException && !(failure instanceof CorruptionException);
  }
}
