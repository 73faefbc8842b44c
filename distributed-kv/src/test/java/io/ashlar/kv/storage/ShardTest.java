package io.ashlar.kv.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.kv.BucketStorage;
import io.ashlar.kv.memory.MemoryBudget;
import io.ashlar.kv.protocol.KeyLayout;
import io.ashlar.kv.version.Cell;
import io.ashlar.network.Cluster;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Both kinds of shards against a sorted map. */
class ShardTest {
  private static final DiskSpace UNLIMITED = new DiskSpace(Path.of("unused"), () -> Long.MAX_VALUE);
  private static final Cluster CLUSTER = Cluster.of("a", "a=localhost:1");

  private static byte[] key(int number) {
    return KeyLayout.of(1, 1, ByteBuffer.allocate(4).putInt(number).array());
  }

  private static void change(
      Shard shard, SortedMap<byte[], Cell> model, SeededRandom random, int keys) {
    byte[] key = key(random.nextInt(keys));
    Cell next =
        random.nextInt(4) == 0
            ? null
            : Cell.value(new byte[random.nextInt(60)], Cell.NEVER).stamp(shard.high() + 1, 1, 0);
    shard.replace(key, shard.get(key), next);
    model.compute(key, (unused, last) -> next);
    if (random.nextInt(100) == 0) {
      assertSameInSomeLeaves(shard, model, random);
    }
  }

  private static void assertSameInSomeLeaves(
      Shard shard, SortedMap<byte[], Cell> model, SeededRandom random) {
    BitSet leaves = new BitSet();
    random.ints(1L << random.nextInt(10), 0, MerkleTree.LEAVES).forEach(leaves::set);
    byte[] after = random.nextBoolean() ? shard.prefix : key(random.nextInt(500));
    List<String> found = new ArrayList<>();

    shard.scan(leaves, after, (key, cell) -> found.add(Arrays.toString(key)));

    assertThat(found)
        .isEqualTo(
            model.keySet().stream()
                .filter(key ->
                    leaves.get(KeyLayout.leaf(key)) && Arrays.compareUnsigned(key, after) > 0)
                .map(Arrays::toString)
                .toList());
  }

  private static void assertSame(Shard shard, SortedMap<byte[], Cell> model) {
    List<String> found = new ArrayList<>();
    shard.scan(
        shard.prefix,
        (key, cell) -> found.add(Arrays.toString(key) + Arrays.toString(cell.toByteArray())));
    assertThat(found)
        .isEqualTo(
            model.entrySet().stream()
                .map(entry ->
                    Arrays.toString(entry.getKey())
                        + Arrays.toString(entry.getValue().toByteArray()))
                .toList());
    assertThat(shard.values()).isEqualTo(model.size());
    assertThat(shard.tree.root())
        .isEqualTo(
            model.entrySet().stream()
                .mapToLong(entry -> MerkleTree.hash(entry.getKey(), entry.getValue()))
                .sum());
  }

  @Seeds(2)
  @Tag("generated")
  void shardInMemoryKeepsItsEntriesInOrderAndReturnsItsMemory(SeededRandom random) {
    MemoryBudget budget = new MemoryBudget(1 << 30);
    MemoryStore store = new MemoryStore(budget);
    Shard shard = store.open(1, 0, BucketStorage.MEMORY);
    SortedMap<byte[], Cell> model = new TreeMap<>(Arrays::compareUnsigned);

    IntStream.range(0, 8_000).forEach(i -> change(shard, model, random, 3_000));
    assertSame(shard, model);
    long full = budget.used();
    model.keySet().forEach(key -> shard.replace(key, shard.get(key), null));

    assertThat(budget.used()).isLessThan(full / 20);
    store.retain(Set.of());
    assertThat(budget.used()).isZero();
  }

  @Seeds(3)
  @Tag("generated")
  void censusPredictsTheSweepUnlessThatReadsTooMuch(SeededRandom random) {
    Shard shard = new MemoryStore(new MemoryBudget(1 << 30)).open(1, 0, BucketStorage.MEMORY);
    for (int now = 1; now < 50; now++) {
      for (int i = 0; i < 100; i++) {
        byte[] key = key(random.nextInt(3_000));
        long expiry = random.nextBoolean() ? Cell.NEVER : now + random.nextInt(5);
        Cell next = random.nextInt(5) == 0 ? Cell.tombstone() : Cell.value(new byte[9], expiry);
        shard.replace(key, shard.get(key), next.stamp(shard.high() + 1, 1, 0));
      }
      shard.raisePurgeFloor(random.nextLong(shard.high()));
      assertThat(shard.census(now + 5, /* maxBytes= */ 1)).isNull();

      Shard.Census census = shard.census(now, Integer.MAX_VALUE);
      for (BitSet due; !(due = shard.nextToSweep(0, now)).isEmpty(); ) {
        shard.sweep(due, now);
      }

      assertThat(census).isEqualTo(new Shard.Census(shard.values(), shard.tree.root()));
    }
  }

  @Test
  void readIsCommittedOnlyIfEverythingThatItDependsOnIsForced(@TempDir Path directory) {
    try (LsmStore lsm = LsmStore.open(directory)) {
      DiskStore store = new DiskStore(lsm, UNLIMITED, CLUSTER, "boot", 1 << 14);
      Shard shard = store.open(1, 0, BucketStorage.SYNC);
      Shard neighbor = store.open(2, 0, BucketStorage.SYNC);
      byte[] key = KeyLayout.of(1, 1, new byte[] {1});
      byte[] other = KeyLayout.of(1, 1, new byte[] {2});
      Cell cell = Cell.tombstone();
      cell.stamp(1, 1, 0);

      shard.replace(other, null, cell);
      neighbor.raisePurgeFloor(5);
      assertThat(shard.isCommitted(key)).as("beside other changes").isTrue();

      for (Runnable change :
          List.<Runnable>of(
              () -> shard.replace(key, null, cell),
              () -> shard.replace(key, shard.get(key), null),
              () -> shard.raisePurgeFloor(9),
              () -> store.putTopology(new byte[1]),
              () -> store.markComplete(7))) {
        change.run();
        assertThat(shard.isCommitted(key)).isFalse();
        store.write();
        assertThat(store.beginForce()).isTrue();
        assertThat(shard.isCommitted(key)).isFalse();
        store.force();
        store.onForced();
        assertThat(shard.isCommitted(key)).isTrue();
      }
    }
  }

  /** More commits than a journal holds, so the crash finds a checkpoint and a part of a journal. */
  @Seeds(1)
  @Tag("generated")
  void startAfterACrashFindsTheTreeWithoutReadingCells(
      SeededRandom random, @TempDir Path directory) {
    SortedMap<byte[], Cell> model = new TreeMap<>(Arrays::compareUnsigned);
    try (LsmStore lsm = LsmStore.open(directory)) {
      DiskStore store = new DiskStore(lsm, UNLIMITED, CLUSTER, "boot", 1 << 14);
      Shard shard = store.open(1, 0, BucketStorage.OS_BUFFERED);
      store.markComplete(7);
      for (int i = 0; i < 8_500; i++) {
        change(shard, model, random, 500);
        store.commit();
      }

      DiskStore restarted = new DiskStore(lsm, UNLIMITED, CLUSTER, "boot", 1 << 14);
      assertSame(restarted.open(1, 0, BucketStorage.OS_BUFFERED), model);
      assertThat(restarted.lastCompleteIncarnation(BucketStorage.OS_BUFFERED)).isEqualTo(7);

      lsm.deletePrefix(shard.prefix);
      DiskStore rebooted = new DiskStore(lsm, UNLIMITED, CLUSTER, "another boot", 1 << 14);
      assertThat(rebooted.open(1, 0, BucketStorage.OS_BUFFERED).tree.root())
          .isEqualTo(shard.tree.root());
      assertThat(rebooted.lastCompleteIncarnation(BucketStorage.OS_BUFFERED)).isZero();
      assertThat(rebooted.lastCompleteIncarnation(BucketStorage.SYNC)).isEqualTo(7);
    }
  }
}
