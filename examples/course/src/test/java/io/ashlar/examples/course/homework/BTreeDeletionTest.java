package io.ashlar.examples.course.homework;

import static io.ashlar.examples.course.homework.BTreeWorkloads.puts;

import io.ashlar.examples.course.homework.BTreeRun.Phase;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;

/** Phase 3 of the B+tree lab. */
@TestMethodOrder(OrderAnnotation.class)
@ExtendWith(StopAtFirstFailure.class)
@DisplayName("Phase 3 (deletion)")
class BTreeDeletionTest {
  @Test
  @Order(1)
  void shrinksToAnEmptyLeafAndGrowsAgain() {
    BTreeWorkloads.check(
        Phase.DELETION,
        keys -> {
          List<BTreeStep> steps = puts(keys.stream().sorted().toList());
          keys.forEach(key -> steps.add(BTreeStep.delete(key)));
          steps.add(BTreeStep.delete(1));
          steps.add(BTreeStep.scan(0, 10));
          steps.addAll(puts(keys.subList(0, 10)));
          return steps;
        });
  }

  @Test
  @Order(2)
  void mixesAllOperations() {
    BTreeWorkloads.checkRandomSteps(Phase.DELETION);
  }

  @Test
  @Order(3)
  void deletesAlongOnePath() {
    BTreeCosts costs = new BTreeCosts();

    for (int key = 0; key < BTreeCosts.END; key += 3) {
      BTreeKey doomed = costs.key(key);
      costs.requireCheap(
          "delete(" + key + ")",
          tree -> tree.delete(doomed),
          "Repair only the nodes on the path to the key, with the help of their siblings.");
    }
  }
}
