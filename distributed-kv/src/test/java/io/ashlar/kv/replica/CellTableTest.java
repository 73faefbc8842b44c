package io.ashlar.kv.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.kv.protocol.KeyLayout;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class CellTableTest {
  private final CellTable table = new CellTable();

  static byte[] key(int number) {
    return KeyLayout.withoutPartition(1, ByteBuffer.allocate(4).putInt(number).array());
  }

  @Test
  void cellThatWasReadIsNotChangedByALaterWrite() {
    table.put(key(1), new byte[] {1, 1});
    byte[] read = table.get(key(1));

    table.put(key(1), new byte[] {2, 2});

    assertThat(read).containsExactly(1, 1);
    assertThat(table.get(key(1))).containsExactly(2, 2);
  }

  @Test
  void slightlyShorterCellReusesTheEntry() {
    table.put(key(1), new byte[1_000]);
    long before = table.bytes();

    table.put(key(1), new byte[900]);

    assertThat(table.bytes()).isEqualTo(before);
    assertThat(table.get(key(1))).hasSize(900);
  }

  @Test
  void tombstoneFreesTheMemoryOfALargeValue() {
    table.put(key(1), new byte[1_000_000]);

    table.put(key(1), new byte[17]);

    assertThat(table.bytes()).isLessThan(100);
  }

  @Seeds(20)
  void agreesWithAMapOfTheJdk(SeededRandom random) {
    Map<byte[], byte[]> model = new TreeMap<>(Arrays::compareUnsigned);
    int keys = 1 + random.nextInt(300);

    for (int step = 0; step < 3_000; step++) {
      byte[] key = key(random.nextInt(keys));
      assertThat(table.get(key)).isEqualTo(model.get(key));
      if (random.nextInt(3) == 0) {
        table.remove(key);
        model.remove(key);
      } else {
        byte[] cell = new byte[random.nextInt(100)];
        random.nextBytes(cell);
        table.put(key, cell);
        model.put(key, cell);
      }
    }

    assertThat(Arrays.asList(table.keys())).containsExactlyInAnyOrderElementsOf(model.keySet());
    model.keySet().forEach(key -> table.removeRandom(random));
    assertThat(table.bytes()).isZero();
  }

  @Test
  void removesEachEntryEquallyOften() {
    SeededRandom random = SeededRandom.of(1);
    int[] removals = new int[4];
    for (int i = 0; i < 4_000; i++) {
      CellTable filled = new CellTable();
      for (int key = 0; key < removals.length; key++) {
        filled.put(key(key), new byte[0]);
      }
      filled.removeRandom(random);
      for (int key = 0; key < removals.length; key++) {
        removals[key] += filled.get(key(key)) == null ? 1 : 0;
      }
    }

    assertThat(Arrays.stream(removals).boxed())
        .allSatisfy(n -> assertThat(n).isBetween(900, 1_100));
  }
}
