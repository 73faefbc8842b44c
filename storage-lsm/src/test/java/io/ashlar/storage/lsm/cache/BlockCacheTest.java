package io.ashlar.storage.lsm.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class BlockCacheTest {
  @Test
  void readsABlockOnce() {
    BlockCache cache = new BlockCache(1 << 20);
    CachedBlocks<Block> file = cache.openForData(3);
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
    CachedBlocks<Block> file = cache.openForData(1);
    Block first = block(10);
    file.add(0, first);

    file.add(0, block(10));

    assertThat(file.get(0)).isSameAs(first);
    assertThat(cache.usedBytes()).isEqualTo(first.memoryBytes());
  }

  @Test
  void doesNotCacheABlockLargerThanItsCapacity() {
    BlockCache cache = new BlockCache(1000);
    CachedBlocks<Block> file = cache.openForData(1);

    file.add(0, block(1001));

    assertThat(file.get(0)).isNull();
    assertThat(cache.usedBytes()).isZero();
  }

  /** Half of the blocks are used again and again; then a scan reads ten times the capacity once. */
  @Test
  void scanDoesNotEvictHotBlocks() {
    BlockCache cache = new BlockCache(100L * block(500).memoryBytes());
    CachedBlocks<Block> used = cache.openForData(50);
    CachedBlocks<Block> scanned = cache.openForData(1000);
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
    CachedBlocks<Block> used = cache.openForData(10);
    CachedBlocks<Block> scanned = cache.openForData(200);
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
    CachedBlocks<Block> closed = cache.openForData(2);
    CachedBlocks<Block> other = cache.openForData(2);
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
    CachedBlocks<Block> file = cache.openForData(100);
    for (int i = 0; i < 100; i++) {
      file.add(i, block(1000));
    }

    cache.resize(10_000);

    assertThat(cache.usedBytes()).isBetween(8_000L, 10_000L);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> cache.resize(-1))
        .withMessage("capacityBytes=-1, must be >= 0");
  }

  /** Four threads read, close and reopen files while a fifth watches the bound. */
  @Tag("generated")
  @Seeds(3)
  void neverExceedsItsBoundUnderFourThreads(SeededRandom random) throws Exception {
    long capacity = 9 << 20;
    BlockCache cache = new BlockCache(capacity);
    CachedBlocks<Block> shared = cache.openForData(4000);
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
    CachedBlocks<Block> own = cache.openForData(100);
    for (int i = 0; i < 20_000; i++) {
      if (random.nextInt(1000) == 0) {
        own.close();
        own = cache.openForData(100);
      }
      CachedBlocks<Block> file = random.nextInt(4) == 0 ? own : shared;
      int index = random.nextInt(file == own ? 100 : 4000);
      Block found = file.get(index);
      int length = 1000 + index;
      if (found == null) {
        file.add(index, block(length));
      } else {
        assertThat(found.memoryBytes()).isEqualTo(length);
      }
    }
    own.close();
  }

  private static Block block(int memoryBytes) {
    return new Block(memoryBytes);
  }

  private static final class Block extends CacheEntry {
    private final int memoryBytes;

    Block(int memoryBytes) {
      this.memoryBytes = memoryBytes;
    }

    @Override
    public int memoryBytes() {
      return memoryBytes;
    }
  }
}
