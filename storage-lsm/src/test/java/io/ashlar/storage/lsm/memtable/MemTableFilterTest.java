package io.ashlar.storage.lsm.memtable;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;

@Tag("generated")
class MemTableFilterTest {
  private static final int KEYS = 60_000;

  private final MemTableAllocator allocator = new MemTableAllocator(new ChunkPool(1 << 20));

  @Seeds(3)
  void hasNoFalseNegativesAndFewFalsePositives(SeededRandom random) {
    MemTableFilter keys = new MemTableFilter(allocator, KEYS);
    long[] added = random.longs(KEYS).toArray();
    for (long hash : added) {
      keys.add(hash);
    }

    assertThat(LongStream.of(added).allMatch(keys::mayContain)).isTrue();
    assertThat(random.longs(KEYS).filter(keys::mayContain).count()).isLessThan(KEYS / 100);
  }

  @Seeds(3)
  void tellsKeysApartInASmallTable(SeededRandom random) {
    int size = 64 << 10;
    MemTableFilter keys =
        new MemTableFilter(new MemTableAllocator(new ChunkPool(0), size, () -> size), KEYS);
    long[] added = random.longs(size / 64).toArray();
    for (long hash : added) {
      keys.add(hash);
    }

    assertThat(keys.bytes()).isEqualTo(size / 16);
    assertThat(LongStream.of(added).allMatch(keys::mayContain)).isTrue();
    assertThat(random.longs(KEYS).filter(keys::mayContain).count()).isLessThan(KEYS / 50);
  }

  @Seeds(1)
  void startsEmptyInRecycledMemory(SeededRandom random) {
    MemTableFilter first = new MemTableFilter(allocator, 0);
    long[] added = random.longs(1000).toArray();
    for (long hash : added) {
      first.add(hash);
    }
    first.recycle();

    assertThat(LongStream.of(added).anyMatch(new MemTableFilter(allocator, 0)::mayContain))
        .isFalse();
  }

  @Seeds(1)
  void isLargeEnoughForAsManyKeysAsTheLastTableHad(SeededRandom random) {
    allocator.expectSize(10 * KEYS, 0);
    MemTableFilter keys = new MemTableFilter(allocator, allocator.expectedKeys());
    random.longs(10 * KEYS).forEach(keys::add);

    assertThat(random.longs(KEYS).filter(keys::mayContain).count()).isLessThan(KEYS / 50);
  }
}
