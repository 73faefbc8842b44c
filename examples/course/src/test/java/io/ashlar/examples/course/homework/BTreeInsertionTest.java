package io.ashlar.examples.course.homework;

import io.ashlar.examples.course.homework.BTreeRun.Phase;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;

/** Phase 1 of the B+tree lab. */
@TestMethodOrder(OrderAnnotation.class)
@ExtendWith(StopAtFirstFailure.class)
@DisplayName("Phase 1 (search and insertion)")
class BTreeInsertionTest {
  @Test
  @Order(1)
  void growsBySplitting() {
    BTreeWorkloads.check(Phase.INSERTION, BTreeWorkloads::puts);
  }

  @Test
  @Order(2)
  void insertsAndReplacesRandomKeys() {
    BTreeWorkloads.checkRandomSteps(Phase.INSERTION);
  }

  @Test
  @Order(3)
  void searchesOnlyOnePath() {
    BTreeCosts costs = new BTreeCosts();
    String advice = "Descend into only one child of each inner node.";

    for (int key = 0; key < BTreeCosts.END; key += 999) {
      BTreeKey wanted = costs.key(key);
      costs.requireCheap("get(" + key + ")", tree -> tree.get(wanted), advice);
      costs.requireCheap("put(" + key + ", v)", tree -> tree.put(wanted, "v"), advice);
    }
  }
}
