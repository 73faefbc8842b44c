package io.ashlar.storage.btree;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.btree.picture.NodeShape;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class TreeShapeTest {

  @Test
  void copiesItsListsDefensively() {
    List<String> keys = new ArrayList<>(List.of("1", "3"));
    NodeShape leaf = new NodeShape(1, true, keys, List.of(), 0, 4);

    keys.add("5");

    assertThat(leaf.keys()).containsExactly("1", "3");
    assertThat(leaf.fill()).isEqualTo(0.5);
  }
}
