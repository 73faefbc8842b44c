package io.ashlar.storage.lsm;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.log.Durability;
import io.ashlar.testkit.random.SeededRandom;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A take from a queue costs no more after many takes than after a few. Counts key comparisons. */
class QueueCostTest extends InMemoryStoreFixture {
  private final CountingOrder order = new CountingOrder();

  /** The memtable holds everything, so that no compaction removes the tombstones. */
  private LsmStore open(String name) {
    WriteOptions unlogged = WriteOptions.ofDefaults().with(Durability.NONE);
    return LsmStore.open(
        disk.getPath("/" + name),
        options()
            .memoryBytes(2L << 30)
            .memTableBytes(256 << 20)
            .writeOptions(unlogged)
            .comparator(order)
            .build());
  }

  /** Fails if the store remembers the tombstones of only a few queues. */
  @Test
  void aTakeCostsAboutTheSameWithAThousandQueuesAsWithTen() {
    assertThat(comparisonsPerTake(1000)).isLessThan(2 * comparisonsPerTake(10));
  }

  /** Serves queues in turn, each of which has a history of 400 takes. */
  private long comparisonsPerTake(int queues) {
    try (LsmStore store = open("queues-" + queues)) {
      for (int queue = 0; queue < queues; queue++) {
        WriteBatch history = new WriteBatch();
        for (int id = 0; id < 400; id++) {
          history.delete(item(queue, id));
        }
        store.write(history);
      }
      serveInTurn(store, queues, 400);
      order.reset();
      for (int id = 401; id <= 432; id++) {
        serveInTurn(store, queues, id);
      }
      return order.comparisons() / (32L * queues);
    }
  }

  private static void serveInTurn(LsmStore store, int queues, int id) {
    for (int queue = 0; queue < queues; queue++) {
      store.put(item(queue, id), VALUE);
      assertThat(take(store, queue, queue + 1, Direction.LOWEST_FIRST)).isEqualTo(item(queue, id));
    }
  }

  /** Fails if a write among the tombstones makes the store forget those behind it. */
  @ParameterizedTest
  @CsvSource({
    "10, LOWEST_FIRST",
    "10, HIGHEST_FIRST",
    "1000000, LOWEST_FIRST",
    "1000000, HIGHEST_FIRST"
  })
  void aPriorityQueueDoesNotSlowDownWithUse(int priorities, Direction direction) {
    SeededRandom random = SeededRandom.of(1);
    try (LsmStore store = open("queue")) {
      assertCostStaysFlat(round -> {
        for (int i = 0; i < 20; i++) {
          store.put(item(random.nextInt(priorities), 20 * round + i), VALUE);
        }
        for (int i = 0; i < 20; i++) {
          take(store, 0, priorities, direction);
        }
      });
    }
  }

  enum Direction {
    LOWEST_FIRST,
    HIGHEST_FIRST
  }

  /**
   * Compares the last period with the second. In the first, the store has not recorded anything.
   */
  private void assertCostStaysFlat(IntConsumer round) {
    int periods = 6;
    int roundsPerPeriod = 30;
    long[] comparisons = new long[periods];
    for (int period = 0; period < periods; period++) {
      order.reset();
      IntStream.range(period * roundsPerPeriod, (period + 1) * roundsPerPeriod).forEach(round);
      comparisons[period] = order.comparisons();
    }
    assertThat((double) comparisons[periods - 1])
        .as(Arrays.toString(comparisons))
        .isLessThan(1.5 * comparisons[1]);
  }

  private static byte[] take(LsmStore store, int fromGroup, int toGroup, Direction direction) {
    try (LsmIterator items =
        store.iterator(ReadOptions.ofDefaults().from(key(fromGroup)).to(key(toGroup)))) {
      if (direction == Direction.LOWEST_FIRST) {
        items.seekToFirst();
      } else {
        items.seekToLast();
      }
      store.delete(items.key());
      return items.key();
    }
  }

  private static byte[] item(int group, int id) {
    return ByteBuffer.allocate(2 * Integer.BYTES).putInt(group).putInt(id).array();
  }
}
