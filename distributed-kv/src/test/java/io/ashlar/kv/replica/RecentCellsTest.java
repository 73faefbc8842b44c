package io.ashlar.kv.replica;

import static io.ashlar.kv.replica.CellTableTest.key;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RecentCellsTest {
  private final RecentCells recent = new RecentCells(100_000);

  @Test
  void cacheStaysWithinItsMemory() {
    for (int number = 0; number < 10_000; number++) {
      recent.put(key(number), new byte[1_000]);
    }

    assertThat(IntStream.range(0, 10_000).filter(number -> recent.get(key(number)) != null))
        .hasSizeBetween(90, 100);
  }

  @Test
  void largeCellEvictsOnlyTheEarlierCellOfItsKey() {
    recent.put(key(1), new byte[] {1});
    recent.put(key(2), new byte[] {2});

    recent.put(key(1), new byte[99_000]);

    assertThat(recent.get(key(1))).isNull();
    assertThat(recent.get(key(2))).containsExactly(2);
  }
}
