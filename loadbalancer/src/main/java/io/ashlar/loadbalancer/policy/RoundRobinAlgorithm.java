package io.ashlar.loadbalancer.policy;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** The order in which members take turns: a cycle with turns in proportion to the weights. */
enum RoundRobinAlgorithm {
  /** One after the other. The weights are equal, except for members that start slowly. */
  ROUND_ROBIN {
    @Override
    int[] cycle(int[] weights) {
      return SMOOTH.cycle(weights);
    }
  },

  /**
   * nginx's smooth weighted round robin: with weights 5, 1, 1 the order is a a b a c a a, not a a a
   * a a b c. At each turn, the credit of each member grows by its weight. The member with the
   * highest credit takes the turn and pays the sum of all weights. Of equal credits, the first one
   * wins.
   *
   * <p>Members of equal weight take their turns in order, so only the next one of each weight is
   * compared. A cycle of n turns has fewer than sqrt(2n) different weights, however many members
   * there are.
   */
  SMOOTH {
    @Override
    int[] cycle(int[] weights) {
      int sum = Arrays.stream(weights).sum();
      int[][] groups = groupsOfEqualWeight(weights);
      int[] gain = Arrays.stream(groups).mapToInt(group -> weights[group[0]]).toArray();
      int[] credit = new int[groups.length]; // of the next member of each group
      int[] next = new int[groups.length];
      int[] cycle = new int[sum];
      for (int turn = 0; turn < sum; turn++) {
        int richest = 0;
        for (int g = 0; g < groups.length; g++) {
          credit[g] += gain[g];
          if (credit[g] > credit[richest]
              || (credit[g] == credit[richest]
                  && groups[g][next[g]] < groups[richest][next[richest]])) {
            richest = g;
          }
        }
        cycle[turn] = groups[richest][next[richest]++];
        if (next[richest] == groups[richest].length) {
          next[richest] = 0;
          credit[richest] -= sum;
        }
      }
      return cycle;
    }
  },

  /**
   * The weighted round robin of the Linux Virtual Server. Each round admits the members whose
   * weight reaches a threshold, which falls from the greatest weight to 1. With weights 4, 3, 2 the
   * order is a a b a b c a b c.
   */
  INTERLEAVED {
    @Override
    int[] cycle(int[] weights) {
      int[] cycle = new int[Arrays.stream(weights).sum()];
      int turn = 0;
      int[] bars = Arrays.stream(weights).distinct().sorted().toArray();
      for (int i = bars.length - 1; i >= 0; i--) {
        int bar = bars[i];
        int[] admitted =
            IntStream.range(0, weights.length).filter(p -> weights[p] >= bar).toArray();
        for (int rounds = bar - (i == 0 ? 0 : bars[i - 1]); rounds > 0; rounds--) {
          System.arraycopy(admitted, 0, cycle, turn, admitted.length);
          turn += admitted.length;
        }
      }
      return cycle;
    }
  };

  /**
   * Returns one complete cycle.
   *
   * @param weights the number of turns of each place
   * @return places in the array of weights, in the order of their turns
   */
  abstract int[] cycle(int[] weights);

  private static int[][] groupsOfEqualWeight(int[] weights) {
    Map<Integer, List<Integer>> groups = new LinkedHashMap<>();
    for (int place = 0; place < weights.length; place++) {
      groups.computeIfAbsent(weights[place], any -> new ArrayList<>()).add(place);
    }
    return groups.values().stream()
        .map(group -> group.stream().mapToInt(Integer::intValue).toArray())
        .toArray(int[][]::new);
  }
}
