package io.ashlar.storage.lsm.memtable;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.lsm.entry.Cursor;
import io.ashlar.storage.lsm.entry.FoundEntry;
import io.ashlar.storage.lsm.entry.Trailer;
import io.ashlar.storage.lsm.spi.KeyComparator;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicIntegerArray;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;

/**
 * Threads that really run concurrently: what was added is found, in order, and never another's
 * bytes.
 */
@Tag("jdk")
@Tag("generated")
class MemTableStressTest {
  private static final KeyComparator ORDER = KeyComparator.bytewise();
  private static final int WRITERS = 3;
  private static final int ENTRIES = 15_000;
  private static final int GENERATIONS = 300;

  private final ExecutorService threads = Executors.newCachedThreadPool();

  @AfterEach
  void stop() {
    threads.shutdownNow();
  }

  /**
   * Writers add ascending, descending and random keys between each other's. Fails if {@code add}
   * links a tower without comparing again after a failed compare-and-set.
   */
  @Seeds(2)
  void lookupsAndScansSeeAddedEntriesDuringConcurrentWrites(SeededRandom random)
      throws InterruptedException, ExecutionException {
    MemTable table = new MemTable(ORDER, new MemTableAllocator(new ChunkPool(0)));
    AtomicIntegerArray added = new AtomicIntegerArray(WRITERS);
    List<Future<?>> running = new ArrayList<>();
    for (int writer = 0; writer < WRITERS; writer++) {
      int number = writer;
      running.add(submit(() -> write(table, number, added)));
    }
    running.add(submit(() -> lookUp(table, added, random.fork("lookups"))));
    running.add(submit(() -> walk(table, added)));

    for (Future<?> thread : running) {
      thread.get();
    }

    assertThat(table.entries()).isEqualTo(WRITERS * ENTRIES);
    Cursor cursor = table.cursor();
    int walked = 0;
    for (cursor.seekToLast(); cursor.isValid(); cursor.previous()) {
      walked++;
    }
    assertThat(walked).isEqualTo(WRITERS * ENTRIES);
  }

  /** Tables come and go, all in the same few chunks, while readers look at them. */
  @Seeds(1)
  void readsNoOtherTablesBytesWhileChunksAreRecycled(SeededRandom random)
      throws InterruptedException, ExecutionException {
    ChunkPool pool = new ChunkPool(4 * ChunkPool.CHUNK_BYTES);
    MemTableAllocator allocator = new MemTableAllocator(pool);
    Current current = new Current(generation(0, allocator));
    List<Future<?>> readers = new ArrayList<>();
    for (int reader = 0; reader < 2; reader++) {
      SeededRandom keys = random.fork(reader);
      readers.add(submit(() -> readGenerations(current, keys)));
    }

    for (int number = 1; number <= GENERATIONS; number++) {
      Generation old = current.generation;
      current.generation = generation(number, allocator);
      old.table.retire();
    }
    Generation last = current.generation;
    current.generation = new Generation(-1, last.table);

    for (Future<?> reader : readers) {
      reader.get();
    }
    last.table.retire();
    assertThat(pool.idleBytes()).isPositive();
  }

  private Future<?> submit(Callable<?> task) {
    return threads.submit(task);
  }

  /** The key that a writer adds as its n-th; the last byte tells writers apart. */
  private static long key(int writer, int n) {
    long place =
        switch (writer) {
          case 0 -> n;
          case 1 -> ENTRIES - n;
          default -> n * 7919L % ENTRIES;
        };
    return place << 8 | writer;
  }

  private static Void write(MemTable table, int writer, AtomicIntegerArray added) {
    byte[] source = new byte[16];
    for (int n = 0; n < ENTRIES; n++) {
      long key = key(writer, n);
      ByteBuffer.wrap(source).putLong(key).putLong(~key);
      table.add(Trailer.of(n, Trailer.PUT), source, 0, 8, 8, 8);
      added.set(writer, n + 1);
    }
    return null;
  }

  private static Void lookUp(MemTable table, AtomicIntegerArray added, SeededRandom random) {
    FoundEntry found = new FoundEntry();
    byte[] key = new byte[8];
    int[] seen = new int[WRITERS];
    while (!isComplete(seen)) {
      int writer = random.nextInt(WRITERS);
      seen[writer] = added.get(writer);
      if (seen[writer] > 0) {
        long number = key(writer, random.nextInt(seen[writer]));
        ByteBuffer.wrap(key).putLong(number);
        assertThat(table.get(key, 0, 8, number, Trailer.seek(Trailer.MAX_SEQUENCE), found))
            .isTrue();
        assertThat(ByteBuffer.wrap(found.value()).getLong(found.offset())).isEqualTo(~number);
      }
    }
    return null;
  }

  private static Void walk(MemTable table, AtomicIntegerArray added) {
    int[] seen = new int[WRITERS];
    while (!isComplete(seen)) {
      int least = 0;
      for (int writer = 0; writer < WRITERS; writer++) {
        seen[writer] = added.get(writer);
        least += seen[writer];
      }
      Cursor cursor = table.cursor();
      cursor.seekToFirst();
      int forwards = 0;
      for (long last = -1; cursor.isValid(); cursor.next()) {
        assertThat(cursor.head()).isGreaterThan(last);
        last = cursor.head();
        forwards++;
      }
      assertThat(forwards).isGreaterThanOrEqualTo(least);
      cursor.seekToLast();
      int backwards = 0;
      for (long last = Long.MAX_VALUE; cursor.isValid(); cursor.previous()) {
        assertThat(cursor.head()).isLessThan(last);
        last = cursor.head();
        backwards++;
      }
      assertThat(backwards).isGreaterThanOrEqualTo(forwards);
    }
    return null;
  }

  private static boolean isComplete(int[] seen) {
    for (int count : seen) {
      if (count < ENTRIES) {
        return false;
      }
    }
    return true;
  }

  /** Some keys whose values tell the table's number. */
  private static Generation generation(int number, MemTableAllocator allocator) {
    MemTable table = new MemTable(ORDER, allocator);
    byte[] source = new byte[16];
    for (int key = 0; key < 100; key++) {
      ByteBuffer.wrap(source).putLong(key * 31 % 100).putLong(number);
      table.add(Trailer.of(number, Trailer.PUT), source, 0, 8, 8, 8);
    }
    return new Generation(number, table);
  }

  private static Void readGenerations(Current current, SeededRandom random) {
    FoundEntry found = new FoundEntry();
    byte[] key = new byte[8];
    for (Generation here = current.generation; here.number >= 0; here = current.generation) {
      if (here.table.acquire()) {
        int number = random.nextInt(100);
        ByteBuffer.wrap(key).putLong(number);
        boolean isFound = here.table.get(key, 0, 8, number, -1, found);
        assertThat(isFound).isTrue();
        assertThat(ByteBuffer.wrap(found.value()).getLong(found.offset())).isEqualTo(here.number);
        here.table.release();
      }
    }
    return null;
  }

  private record Generation(int number, MemTable table) {}

  private static final class Current {
    private volatile Generation generation;

    Current(Generation first) {
      generation = first;
    }
  }
}
