package io.ashlar.storage.lsm;

import static io.ashlar.storage.log.StorageCodec.bytes;
import static io.ashlar.storage.log.StorageCodec.ints;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.ashlar.storage.lsm.spi.KeyComparator;
import io.ashlar.storage.lsm.spi.MergeOperator;
import io.ashlar.testkit.files.OperationKind;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A read does not pay for versions, range deletions or values that it does not return. */
class VersionCostTest extends InMemoryStoreFixture {
  private static final int WRITES = 20_000;

  /** Counts the calls of the comparator and of the merge operator. */
  private long steps;

  private final KeyComparator counting =
      new KeyComparator() {
        @Override
        public String name() {
          return "counting";
        }

        @Override
        public int compare(byte[] a, int aOffset, int aLength, byte[] b, int bOffset, int bLength) {
          steps++;
          return Arrays.compareUnsigned(
              a, aOffset, aOffset + aLength, b, bOffset, bOffset + bLength);
        }
      };

  private final MergeOperator sum =
      new MergeOperator() {
        @Override
        public String name() {
          return "sum";
        }

        @Override
        public byte[] merge(byte[] key, byte[] older, byte[] newer) {
          steps++;
          return older == null ? newer : key(numberOf(older) + numberOf(newer));
        }
      };

  private LsmStore store;

  private enum Direction {
    FORWARD,
    BACKWARD
  }

  private enum Read {
    GET,
    FORWARD,
    BACKWARD
  }

  private static int numberOf(byte[] bytes) {
    return ByteBuffer.wrap(bytes).getInt();
  }

  private void open(KeyComparator order) {
    store =
        LsmStore.open(
            directory,
            options().memoryBytes(64 << 20).comparator(order).mergeOperator(sum).build());
  }

  /** Opens a store with the ten keys from 0 to 9. */
  private void fill() {
    open(counting);
    IntStream.range(0, 10).forEach(number -> store.put(key(number), VALUE));
  }

  @AfterEach
  void close() {
    store.close();
  }

  private long stepsOfTenEntries(LsmView view, Direction direction) {
    steps = 0;
    int entries = 0;
    try (LsmIterator iterator = view.iterator(ReadOptions.ofDefaults().from(key(0)).to(key(10)))) {
      if (direction == Direction.FORWARD) {
        for (iterator.seekToFirst(); iterator.isValid(); iterator.next()) {
          entries++;
        }
      } else {
        for (iterator.seekToLast(); iterator.isValid(); iterator.prev()) {
          entries++;
        }
      }
    }
    assertThat(entries).isEqualTo(10);
    return steps;
  }

  @ParameterizedTest
  @CsvSource({"FORWARD, false", "BACKWARD, false", "FORWARD, true", "BACKWARD, true"})
  void scanSkipsTheOtherVersionsOfAKey(Direction direction, boolean isFlushed) {
    fill();
    try (Snapshot first = store.snapshot()) {
      IntStream.range(0, WRITES / 2).forEach(number -> store.put(key(5), key(number)));
      try (Snapshot middle = store.snapshot()) {
        IntStream.range(0, WRITES / 2).forEach(number -> store.put(key(5), key(number)));
        if (isFlushed) {
          store.flush();
        }

        assertThat(stepsOfTenEntries(first, direction)).isLessThan(1_000);
        assertThat(stepsOfTenEntries(middle, direction)).isLessThan(1_000);
        assertThat(stepsOfTenEntries(store, direction)).isLessThan(1_000);
      }
    }
  }

  @Test
  void snapshotScanEndsAtItsBoundBeforeLaterKeys() {
    fill();
    try (Snapshot snapshot = store.snapshot()) {
      IntStream.range(10, WRITES).forEach(number -> store.put(key(number), new byte[100]));
      store.compact();
      long before = store.stats().cacheHits() + store.stats().cacheMisses();

      stepsOfTenEntries(snapshot, Direction.FORWARD);

      assertThat(store.stats().cacheHits() + store.stats().cacheMisses() - before).isLessThan(3);
    }
  }

  @ParameterizedTest
  @EnumSource
  void snapshotScanSkipsTheSourcesThatAreNewerAltogether(Direction direction) {
    fill();
    store.flush();
    try (Snapshot snapshot = store.snapshot()) {
      IntConsumer putAfterTheLastKey =
          number -> store.put(ByteBuffer.allocate(8).putInt(9).putInt(number).array(), VALUE);
      for (int table = 0; table < 3; table++) {
        store.flush();
        IntStream.range(table * 2_000, (table + 1) * 2_000).forEach(putAfterTheLastKey);
      }

      assertThat(stepsOfTenEntries(snapshot, direction)).isLessThan(1_000);
    }
  }

  @ParameterizedTest
  @EnumSource
  void scanEndsAtItsBoundBeforeADeletedRange(Direction direction) {
    fill();
    IntStream.range(10, WRITES).forEach(number -> store.put(key(number), VALUE));
    store.deleteRange(key(10), key(WRITES));
    IntStream.range(0, WRITES).forEach(number -> store.put(new byte[] {0, 0, 0}, VALUE));
    store.deleteRange(new byte[0], key(0));

    assertThat(stepsOfTenEntries(store, direction)).isLessThan(1_000);
  }

  @Test
  void readsOfASnapshotDoNotVisitEachRangeDeletionAgain() {
    fill();
    IntConsumer deleteARange =
        number -> store.deleteRange(key(100 + 2 * number), key(101 + 2 * number));
    IntStream.range(0, 2_000).forEach(deleteARange);
    try (Snapshot snapshot = store.snapshot()) {
      store.deleteRange(key(0), key(10));
      stepsOfTenEntries(snapshot, Direction.FORWARD);
      deleteARange.accept(2_000);

      assertThat(stepsOfTenEntries(snapshot, Direction.FORWARD)).isLessThan(1_000);
      steps = 0;
      assertThat(snapshot.get(key(5))).isEqualTo(VALUE);
      assertThat(steps).isLessThan(200);
    }
  }

  @Test
  void readAfterARangeDeletionDoesNotCopyAllEarlierOnes() {
    open(KeyComparator.bytewise());
    long bytes =
        bytesAllocatedBy(() -> {
          for (int number = 0; number < WRITES; number++) {
            store.deleteRange(key(2 * number), key(2 * number + 1));
            assertThat(store.get(key(0))).isNull();
          }
        });

    assertThat(bytes / WRITES).as("about 600 KB without early flushes").isLessThan(80_000);
  }

  @ParameterizedTest
  @EnumSource
  void counterFoldsABoundedNumberOfOperands(Read read) {
    open(KeyComparator.bytewise());
    int visits = 6_000;
    for (int visit = 1; visit <= visits; visit++) {
      store.merge(key(0), key(1));
      assertThat(numberOf(readCounter(read))).isEqualTo(visit);
    }

    assertThat(steps / visits).isLessThan(700);
  }

  private byte[] readCounter(Read read) {
    if (read == Read.GET) {
      return store.get(key(0));
    }
    try (LsmIterator iterator = store.iterator()) {
      if (read == Read.FORWARD) {
        iterator.seekToFirst();
      } else {
        iterator.seekToLast();
      }
      return iterator.value();
    }
  }

  @Test
  void smallValueIsReadWithoutItsLargeNeighbor() {
    open(KeyComparator.bytewise());
    store.put(key(1), VALUE);
    store.put(key(2), noise(2, 1_000_000));
    store.flush();
    AtomicLong read = new AtomicLong();
    disk.onOperation(operation ->
        read.addAndGet(operation.kind() == OperationKind.READ ? operation.length() : 0));

    assertThat(store.get(key(1))).isEqualTo(VALUE);

    assertThat(read).hasValueLessThan(10_000);
  }

  @Test
  void askingForAKeyDoesNotCopyItsValue() {
    open(KeyComparator.bytewise());
    TypedStore<Integer, byte[]> files = store.typed("files", ints(), bytes());
    files.put(1, new byte[1_000_000]);
    try (Snapshot snapshot = store.snapshot()) {
      Runnable ask =
          () -> {
            assertThat(files.containsKey(1)).isTrue();
            assertThat(files.at(snapshot).containsKey(1)).isTrue();
            assertThat(files.putIfAbsent(1, VALUE)).isFalse();
            try (TypedCursor<Integer, byte[]> cursor = files.cursor(null, null)) {
              cursor.seekToLast();
              assertThat(cursor.key()).isOne();
            }
          };
      ask.run(); // Loads the classes.

      assertThat(bytesAllocatedBy(ask)).isLessThan(100_000);
    }
  }

  private static long bytesAllocatedBy(Runnable action) {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    action.run();
    return threads.getCurrentThreadAllocatedBytes() - before;
  }
}
