package io.ashlar.storage.lsm.table;

import static io.ashlar.storage.lsm.table.SampleEntry.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.ashlar.storage.lsm.spi.KeyComparator;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BlockCacheTest {
  private static final KeyComparator ORDER = KeyComparator.bytewise();

  @TempDir private Path directory;

  @Test
  void readsABlockOnce() {
    BlockCache cache = new BlockCache(1 << 20);
    CachedBlocks<Block> file = cache.open(3);
    Block block = block(10);

    assertThat(file.get(1)).isNull();
    file.add(1, block);

    assertThat(file.get(1)).isSameAs(block);
    assertThat(cache.usedBytes()).isEqualTo(block.memoryBytes());
    assertThat(cache.hits()).isEqualTo(1);
    assertThat(cache.misses()).isEqualTo(1);
  }

  @Test
  void keepsTheFirstCopyOfABlockThatIsLoadedTwice() {
    BlockCache cache = new BlockCache(1 << 20);
    CachedBlocks<Block> file = cache.open(1);
    Block first = block(10);
    file.add(0, first);

    file.add(0, block(10));

    assertThat(file.get(0)).isSameAs(first);
    assertThat(cache.usedBytes()).isEqualTo(first.memoryBytes());
  }

  @Test
  void doesNotCacheABlockLargerThanItsCapacity() {
    BlockCache cache = new BlockCache(1000);
    CachedBlocks<Block> file = cache.open(1);

    file.add(0, block(1000));

    assertThat(file.get(0)).isNull();
    assertThat(cache.usedBytes()).isZero();
  }

  /** Half of the blocks are used again and again; then a scan reads ten times the capacity once. */
  @Test
  void scanDoesNotEvictHotBlocks() {
    BlockCache cache = new BlockCache(100L * block(500).memoryBytes());
    CachedBlocks<Block> used = cache.open(50);
    CachedBlocks<Block> scanned = cache.open(1000);
    for (int round = 0; round < 3; round++) {
      for (int i = 0; i < 50; i++) {
        if (used.get(i) == null) {
          used.add(i, block(500));
        }
      }
    }

    for (int i = 0; i < 1000; i++) {
      scanned.add(i, block(500));
    }

    for (int i = 0; i < 50; i++) {
      assertThat(used.peek(i)).isNotNull();
    }
  }

  @Test
  void keepsABlockThatComesBackSoonAfterItWasDropped() {
    BlockCache cache = new BlockCache(20L * block(500).memoryBytes());
    CachedBlocks<Block> used = cache.open(10);
    CachedBlocks<Block> scanned = cache.open(200);
    for (int i = 0; i < 10; i++) {
      used.add(i, block(500));
      used.get(i);
    }
    for (int i = 0; i < 50; i++) {
      scanned.add(i, block(500));
    }
    int dropped = 49;
    while (scanned.peek(dropped) != null) {
      dropped--;
    }

    scanned.add(dropped, block(500));
    for (int i = 50; i < 200; i++) {
      scanned.add(i, block(500));
    }

    assertThat(scanned.peek(dropped)).isNotNull();
    assertThat(scanned.peek(50)).isNull();
  }

  @Test
  void dropsTheBlocksOfAFileThatIsClosed() {
    BlockCache cache = new BlockCache(1 << 20);
    CachedBlocks<Block> closed = cache.open(2);
    CachedBlocks<Block> other = cache.open(2);
    closed.add(0, block(10));
    other.add(0, block(10));

    closed.close();
    closed.add(1, block(10));

    assertThat(closed.get(0)).isNull();
    assertThat(closed.get(1)).as("read by one who was late").isNull();
    assertThat(other.get(0)).isNotNull();
    assertThat(cache.usedBytes()).isEqualTo(block(10).memoryBytes());
  }

  @Test
  void shrinksImmediatelyWhenItsBoundIsLowered() {
    BlockCache cache = new BlockCache(1 << 20);
    CachedBlocks<Block> file = cache.open(100);
    for (int i = 0; i < 100; i++) {
      file.add(i, block(1000));
    }

    cache.resize(10_000);

    assertThat(cache.usedBytes()).isBetween(8_000L, 10_000L);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> cache.resize(-1))
        .withMessage("capacityBytes=-1, must be >= 0");
  }

  /**
   * Pitfall: a file's number is used again, after a crash or by another store, and the cache
   * returns with the old file's block. Here the same path holds another table while the first is
   * still open.
   */
  @Test
  void doesNotConfuseBlocksOfFilesWithTheSameName() throws Exception {
    BlockCache cache = new BlockCache(1 << 20);
    Path path = directory.resolve("000007.table");
    TableOptions options = SampleTable.options();
    byte[] key = {'k'};
    SampleTable.write(path, options, List.of(put("k", 1, "old")));
    try (TableReader old = SampleTable.open(path, options, cache)) {
      assertThat(SampleTable.get(old, ORDER, key, 1)).isEqualTo(put("k", 1, "old"));
      Files.delete(path);
      SampleTable.write(path, options, List.of(put("k", 1, "new")));

      try (TableReader table = SampleTable.open(path, options, cache)) {
        assertThat(SampleTable.get(table, ORDER, key, 1)).isEqualTo(put("k", 1, "new"));
        assertThat(SampleTable.get(old, ORDER, key, 1)).isEqualTo(put("k", 1, "old"));
      }
    }
  }

  /** Four threads read, close and reopen files while a fifth watches the bound. */
  @Tag("generated")
  @Seeds(3)
  void neverExceedsItsBoundUnderFourThreads(SeededRandom random) throws Exception {
    long capacity = 9 << 20;
    BlockCache cache = new BlockCache(capacity);
    CachedBlocks<Block> shared = cache.open(4000);
    AtomicBoolean over = new AtomicBoolean();
    ExecutorService threads = Executors.newFixedThreadPool(5);
    try {
      List<Future<?>> readers = new ArrayList<>();
      for (int thread = 0; thread < 4; thread++) {
        SeededRandom own = random.fork(thread);
        readers.add(threads.submit(() -> readManyBlocks(cache, shared, own)));
      }
      AtomicBoolean done = new AtomicBoolean();
      Future<?> watcher =
          threads.submit(() -> {
            while (!done.get()) {
              if (cache.usedBytes() > capacity) {
                over.set(true);
              }
            }
          });
      for (Future<?> reader : readers) {
        reader.get();
      }
      done.set(true);
      watcher.get();
    } finally {
      threads.shutdownNow();
    }

    assertThat(over).isFalse();
    assertThat(cache.usedBytes()).isGreaterThan(capacity / 2);
    shared.close();
    assertThat(cache.usedBytes()).isZero();
  }

  private static void readManyBlocks(
      BlockCache cache, CachedBlocks<Block> shared, SeededRandom random) {
    CachedBlocks<Block> own = cache.open(100);
    for (int i = 0; i < 20_000; i++) {
      if (random.nextInt(1000) == 0) {
        own.close();
        own = cache.open(100);
      }
      CachedBlocks<Block> file = random.nextInt(4) == 0 ? own : shared;
      int index = random.nextInt(file == own ? 100 : 4000);
      Block found = file.get(index);
      int length = 1000 + index;
      if (found == null) {
        file.add(index, block(length));
      } else {
        assertThat(found.valueLength(0)).isEqualTo(length);
      }
    }
    own.close();
  }

  /** A block of one entry. */
  private static Block block(int valueLength) {
    BlockBuilder builder = new BlockBuilder(0, new ByteSink(16), new ByteSink(16));
    byte[] value = new byte[valueLength];
    builder.add(0, value, 0, 1, 1, value, 0, valueLength);
    ByteSink out = new ByteSink(16);
    builder.finish(out);
    Block block = new Block(ORDER);
    block.parse(Arrays.copyOf(out.array(), out.size() + Block.SLACK), out.size());
    return block;
  }
}
