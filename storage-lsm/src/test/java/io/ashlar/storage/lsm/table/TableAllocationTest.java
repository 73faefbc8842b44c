package io.ashlar.storage.lsm.table;

import static io.ashlar.storage.lsm.table.SampleEntry.put;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.ashlar.storage.lsm.entry.Cursor;
import io.ashlar.storage.lsm.entry.FoundEntry;
import io.ashlar.storage.lsm.entry.KeyHash;
import io.ashlar.storage.lsm.entry.Trailer;
import io.ashlar.storage.lsm.spi.KeyComparator;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Reads of cached blocks leave no garbage, nor does a compaction of blocks that are not. */
@Isolated("As the compiler decides what is allocated.")
class TableAllocationTest {
  private static final int ENTRIES = 5_000;
  private static final KeyComparator ORDER = KeyComparator.bytewise();

  @TempDir private Path directory;

  private List<SampleEntry> write(Path path) {
    List<SampleEntry> entries = new ArrayList<>();
    for (int i = 0; i < ENTRIES; i++) {
      entries.add(put(String.format("%012d", i), i, "value"));
    }
    SampleTable.write(path, SampleTable.options(), entries);
    return entries;
  }

  @Test
  void aCompactionReadsBlockAfterBlockInTheSameMemory() {
    Path path = directory.resolve("table");
    write(path);
    try (TableReader table = SampleTable.open(path, SampleTable.options())) {
      Cursor cursor = table.cursor(ReadPurpose.COMPACTION);
      for (int round = 0; round < 20; round++) {
        walk(cursor);
      }

      long before = allocated();
      walk(cursor);
      long allocated = allocated() - before;

      assertThat(allocated).as("bytes for %d steps", ENTRIES).isLessThan(ENTRIES);
    }
  }

  private static void walk(Cursor cursor) {
    int steps = 0;
    for (cursor.seekToFirst(); cursor.isValid(); cursor.next()) {
      steps++;
    }
    assertTrue(steps == ENTRIES);
  }

  @Test
  void lookupsAndStepsAllocateNothing() {
    Path path = directory.resolve("table");
    List<SampleEntry> entries = write(path);
    try (TableReader table = SampleTable.open(path, SampleTable.options())) {
      Cursor cursor = table.cursor(ReadPurpose.QUERY);
      FoundEntry found = new FoundEntry();

      // The first rounds read the blocks and let the JVM link and compile what it calls.
      for (int round = 0; round < 5; round++) {
        readAll(table, cursor, found, entries);
      }

      long before = allocated();
      readAll(table, cursor, found, entries);
      long allocated = allocated() - before;

      assertThat(allocated).as("bytes for %d reads", 3 * ENTRIES).isLessThan(ENTRIES);
    }
  }

  private static void readAll(
      TableReader table, Cursor cursor, FoundEntry found, List<SampleEntry> entries) {

    for (int i = 0; i < ENTRIES; i++) {
      byte[] key = entries.get(i).key();
      long head = ORDER.head(key, 0, key.length);
      long hash = KeyHash.of(key, 0, key.length);
      long seek = Trailer.seek(ENTRIES);
      assertTrue(
          table.mayContain(key, head, hash) && table.get(key, 0, key.length, head, seek, found));
    }
    int steps = 0;
    for (cursor.seekToFirst(); cursor.isValid(); cursor.next()) {
      steps++;
    }
    for (cursor.seekToLast(); cursor.isValid(); cursor.previous()) {
      steps++;
    }
    assertTrue(steps == 2 * ENTRIES);
  }

  /** AssertJ's own assertions allocate. */
  private static void assertTrue(boolean condition) {
    if (!condition) {
      throw new AssertionError();
    }
  }

  private static long allocated() {
    return ((ThreadMXBean) ManagementFactory.getThreadMXBean()).getCurrentThreadAllocatedBytes();
  }
}
