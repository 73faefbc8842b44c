package io.ashlar.storage.lsm.memtable;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.ashlar.storage.lsm.entry.FoundEntry;
import io.ashlar.storage.lsm.entry.Trailer;
import io.ashlar.storage.lsm.spi.KeyComparator;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Once chunks come back from flushed tables, neither writes nor reads make garbage. */
@Tag("jdk")
@Isolated("As the compiler decides what is allocated.")
class MemTableAllocationTest {
  private static final int ENTRIES = 20_000;

  private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private final MemTableAllocator allocator = new MemTableAllocator(new ChunkPool(16 << 20));
  private final ByteBuffer entry = ByteBuffer.allocate(116);
  private final FoundEntry found = new FoundEntry();

  /** Fails if {@code add} makes a new path each time, or retired chunks do not come back. */
  @Test
  void addsToRecycledChunksWithoutGarbage() {
    // A store's first memtable begins with small chunks, which are not recycled.
    for (int earlier = 0; earlier < 2; earlier++) {
      MemTable table = new MemTable(KeyComparator.bytewise(), allocator);
      fill(table);
      table.retire();
    }

    long before = threads.getCurrentThreadAllocatedBytes();
    MemTable next = new MemTable(KeyComparator.bytewise(), allocator);
    fill(next);
    long allocated = threads.getCurrentThreadAllocatedBytes() - before;

    assertThat(allocated).isLessThan(ENTRIES);
  }

  @Test
  void getsWithoutGarbage() {
    MemTable table = new MemTable(KeyComparator.bytewise(), allocator);
    fill(table);
    readAll(table);

    long before = threads.getCurrentThreadAllocatedBytes();
    int hits = readAll(table);
    long allocated = threads.getCurrentThreadAllocatedBytes() - before;

    assertThat(hits).isEqualTo(ENTRIES);
    assertThat(allocated).isLessThan(ENTRIES);
  }

  private void fill(MemTable table) {
    for (int i = 0; i < ENTRIES; i++) {
      entry.putLong(0, i * 0x9E3779B97F4A7C15L);
      table.add(Trailer.of(i, Trailer.PUT), entry.array(), 0, 16, 16, 100);
    }
  }

  private int readAll(MemTable table) {
    int hits = 0;
    for (int i = 0; i < ENTRIES; i++) {
      long head = i * 0x9E3779B97F4A7C15L;
      entry.putLong(0, head);
      if (table.acquire()) {
        hits += table.get(entry.array(), 0, 16, head, Trailer.seek(i), found) ? 1 : 0;
        table.release();
      }
    }
    return hits;
  }
}
