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

/** Phase 2 of the B+tree lab. */
@TestMethodOrder(OrderAnnotation.class)
@ExtendWith(StopAtFirstFailure.class)
@DisplayName("Phase 2 (range scans)")
class BTreeScanTest {
  @Test
  @Order(1)
  void scansAlongTheLinkedLeaves() {
    BTreeWorkloads.check(
        Phase.SCANS,
        keys -> {
          List<BTreeStep> steps = puts(keys);
          steps.add(0, BTreeStep.scan(0, 1));
          steps.add(BTreeStep.scan(0, keys.size() + 1));
          return steps;
        });
  }

  @Test
  @Order(2)
  void scansRandomRanges() {
    BTreeWorkloads.checkRandomSteps(Phase.SCANS);
  }

  @Test
  @Order(3)
  void shortScanReadsFewLeaves() {
    BTreeCosts costs = new BTreeCosts();

    for (int from = 0; from < BTreeCosts.END; from += 999) {
      BTreeKey low = costs.key(from);
      BTreeKey high = costs.key(from + 20);
      costs.requireCheap(
          "scan(" + low + ", " + high + ")",
          tree -> tree.scan(low, high),
          "Descend to the leaf of the lower bound, and stop at the first key beyond the range.");
    }
  }
}
