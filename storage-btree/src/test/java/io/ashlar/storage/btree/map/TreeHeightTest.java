package io.ashlar.storage.btree.map;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the height of a tree that is too large for {@link BPlusTreeMap#shape}. */
@Tag("long")
class TreeHeightTest {
  /** 200 children, 200 grandchildren each, 199 entries in each of those. */
  @Test
  void holdsSevenMillionRecordsInThreeLevelsOfOrderTwoHundred() {
    int records = 200 * 200 * 199;
    BPlusTreeMap<Integer, String> map =
        BPlusTreeMap.builder().order(200).leafCapacity(199).compact().build();
    Iterable<Map.Entry<Integer, String>> ascending =
        () -> IntStream.range(0, records).mapToObj(key -> Map.entry(key, "")).iterator();

    map.bulkLoad(ascending, 1);

    assertThat(map).hasSize(7_960_000);
    assertThat(map.tree.height).isEqualTo(3);
    map.put(records, "one more");
    assertThat(map.tree.height).isEqualTo(4);
  }
}
