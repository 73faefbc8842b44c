package io.ashlar.kv.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.kv.protocol.KeyLayout;
import io.ashlar.kv.protocol.Page;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class MemoryCellsTest {
  private static final int PARTITIONS = 2;
  private static final int KEYS = 200;

  private final MemoryCells cells = new MemoryCells(PARTITIONS);

  private static byte[] key(int partition, int number) {
    byte[] key = KeyLayout.withoutPartition(1, new byte[] {(byte) number});
    KeyLayout.setPartition(key, partition);
    return key;
  }

  /** Two other nodes copy at the same time, and a key is written meanwhile. */
  @Test
  void pagesHaveEachKeyOnceAndInOrder() {
    for (int number = KEYS - 1; number >= 0; number--) {
      for (int partition = 0; partition < PARTITIONS; partition++) {
        cells.put(key(partition, number), new byte[20], false);
      }
    }
    List<List<Integer>> numbers = List.of(new ArrayList<>(), new ArrayList<>());
    byte[][] after = {Page.END, Page.END};

    do {
      for (int partition = 0; partition < PARTITIONS; partition++) {
        Page page = cells.page(partition, after[partition], 500);
        for (Page.Entry entry : page.entries) {
          numbers.get(partition).add(entry.key[KeyLayout.HEADER_SIZE] & 0xFF);
        }
        after[partition] = page.next;
      }
      cells.put(key(0, 0), new byte[30], false);
    } while (after[0].length > 0);

    assertThat(numbers.get(0)).hasSize(KEYS).isSorted().doesNotHaveDuplicates();
    assertThat(numbers.get(1)).isEqualTo(numbers.get(0));
  }
}
