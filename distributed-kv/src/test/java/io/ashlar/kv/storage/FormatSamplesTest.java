package io.ashlar.kv.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.FormatSample;
import io.ashlar.kv.BucketStorage;
import io.ashlar.kv.memory.MemoryBudget;
import io.ashlar.kv.protocol.KeyLayout;
import io.ashlar.kv.version.Cell;
import io.ashlar.network.Cluster;
import io.ashlar.storage.lsm.LsmStore;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads data that an earlier build has written; see {@code docs/compatibility.md}. */
class FormatSamplesTest {
  private static final String SHARDS = "shards-cb6c7eed1.zip";
  private static final int CHECKPOINTED = 1;
  private static final int JOURNALED = 2;
  private static final long INCARNATION = 7;
  private static final long EXPIRY = 1_800_000_000_000L;

  /** Each of a shard's counters gets another number. */
  private static final List<Cell> CELLS =
      List.of(
          Cell.value(new byte[] {1}, Cell.NEVER).stamp(31, 1, 0),
          Cell.value(new byte[] {2}, Cell.NEVER).stamp(32, 1, 0),
          Cell.value(new byte[] {3}, EXPIRY).stamp(33, 1, 0),
          Cell.tombstone().stamp(34, 1, 0),
          Cell.promising(Cell.tombstone().stamp(35, 1, 0), Cell.tombstone().stamp(36, 2, 0)));

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(ints = {CHECKPOINTED, JOURNALED})
  void shardKeepsItsCountersAndItsTree(int bucket) throws Exception {
    FormatSample.extract(SHARDS, directory, this::record);
    Shard expected = fill(new MemoryStore(new MemoryBudget(1 << 26)), bucket);

    try (LsmStore files = LsmStore.open(directory)) {
      Shard shard = open(files, "second boot").open(bucket, 0, BucketStorage.SYNC);

      assertThat(List.of(shard.purged(), shard.sealed(), shard.high()))
          .containsExactly(10L, 20L, 36L);
      assertThat(List.of(shard.values(), shard.tombstones())).containsExactly(3L, 2L);
      assertThat(shard.bytes()).isEqualTo(expected.bytes());
      assertThat(shard.tree.root()).isEqualTo(expected.tree.root());
      for (int i = 0; i < CELLS.size(); i++) {
        assertThat(shard.get(key(bucket, i)).toByteArray()).isEqualTo(CELLS.get(i).toByteArray());
      }
    }
  }

  @Test
  void directoryRemembersThatAPowerLossTookItsUnsyncedWrites() throws Exception {
    FormatSample.extract(SHARDS, directory, this::record);

    try (LsmStore files = LsmStore.open(directory)) {
      DiskStore store = open(files, "second boot");

      assertThat(store.lastCompleteIncarnation(BucketStorage.SYNC)).isEqualTo(INCARNATION);
      assertThat(store.lastCompleteIncarnation(BucketStorage.OS_BUFFERED))
          .isEqualTo(ShardStore.NO_INCARNATION);
    }
  }

  private void record() {
    try (LsmStore files = LsmStore.open(directory)) {
      DiskStore stopped = open(files, "first boot");
      stopped.markComplete(INCARNATION);
      fill(stopped, CHECKPOINTED);
      stopped.end();
      DiskStore crashed = open(files, "first boot");
      fill(crashed, JOURNALED);
      crashed.commit();
      open(files, "second boot");
    }
  }

  private static Shard fill(ShardStore store, int bucket) {
    Shard shard = store.open(bucket, 0, BucketStorage.SYNC);
    for (int i = 0; i < CELLS.size(); i++) {
      shard.replace(key(bucket, i), null, CELLS.get(i));
    }
    shard.raisePurgeFloor(10);
    shard.sealUpTo(20);
    return shard;
  }

  private static byte[] key(int bucket, int number) {
    return KeyLayout.of(bucket, 1, new byte[] {(byte) number});
  }

  private DiskStore open(LsmStore files, String bootId) {
    DiskSpace unlimited = new DiskSpace(directory, () -> Long.MAX_VALUE);
    return new DiskStore(files, unlimited, Cluster.of("a", "a=localhost:1"), bootId, 1 << 20);
  }
}
