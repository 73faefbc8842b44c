package io.ashlar.examples.course.homework;

import io.ashlar.examples.course.homework.BTreeRun.Phase;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.IntStream;

/** The steps with which the B+tree lab is checked. All are the same in every run. */
final class BTreeWorkloads {
  /** Odd and even orders differ in their splits and their minimum. Small ones fail soonest. */
  private static final List<Integer> ORDERS = List.of(3, 4, 5, 6, 7, 8);

  /** Fills at least three levels at each of these orders. */
  private static final int KEYS = 80;

  private static final int RANDOM_STEPS = 400;

  /** So few that a leaf often has equal values, which exposes a removal by value. */
  private static final int VALUES = 10;

  private BTreeWorkloads() {}

  /** Checks a workload at each order, with ascending, descending and shuffled keys. */
  static void check(Phase phase, Function<List<Integer>, List<BTreeStep>> workload) {
    for (int order : ORDERS) {
      List<Integer> keys = new ArrayList<>(IntStream.rangeClosed(1, KEYS).boxed().toList());
      BTreeRun.check(phase, order, workload.apply(keys));
      Collections.reverse(keys);
      BTreeRun.check(phase, order, workload.apply(keys));
      Collections.shuffle(keys, new Random(order));
      BTreeRun.check(phase, order, workload.apply(keys));
    }
  }

  /** Checks random steps of all kinds that a phase has, on keys that exist and on others. */
  static void checkRandomSteps(Phase phase) {
    for (int order : ORDERS) {
      Random random = new Random(order);
      for (int keys : List.of(KEYS / 4, KEYS, 2 * KEYS)) {
        List<BTreeStep> steps =
            IntStream.rangeClosed(1, RANDOM_STEPS)
                .mapToObj(number -> randomStep(phase, number, keys, random))
                .toList();
        BTreeRun.check(phase, order, steps);
      }
    }
  }

  /** The tree grows in the first half of the steps. If it can, it shrinks in the second half. */
  private static BTreeStep randomStep(Phase phase, int number, int keys, Random random) {
    int key = random.nextInt(keys);
    int deletionPercent = number <= RANDOM_STEPS / 2 ? 20 : 75;
    if (phase != Phase.INSERTION && random.nextInt(6) == 0) {
      return BTreeStep.scan(key, key + random.nextInt(random.nextBoolean() ? 4 : keys));
    } else if (phase == Phase.DELETION && random.nextInt(100) < deletionPercent) {
      return BTreeStep.delete(key);
    }
    return BTreeStep.put(key, random.nextInt(VALUES));
  }

  /** Returns a new list of steps that insert the keys. */
  static List<BTreeStep> puts(List<Integer> keys) {
    return new ArrayList<>(keys.stream().map(key -> BTreeStep.put(key, key)).toList());
  }
}
