package io.ashlar.cache.redis;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntUnaryOperator;

/**
 * Enumerates all schedules of a scenario by a depth-first search over its choices. The scenario
 * must be deterministic for a given sequence of choices.
 */
final class ScheduleEnumerator implements IntUnaryOperator {
  private final List<int[]> choices = new ArrayList<>(); // {taken, of how many}
  private int depth;
  private int played = 1;

  @Override
  public int applyAsInt(int possible) {
    if (depth == choices.size()) {
      choices.add(new int[] {0, possible});
    }
    return choices.get(depth++)[0];
  }

  /** Prepares another play; false if there is none. */
  boolean next() {
    int last = choices.size() - 1;
    while (last >= 0 && choices.get(last)[0] == choices.get(last)[1] - 1) {
      choices.remove(last--);
    }
    if (last < 0) {
      return false;
    }
    choices.get(last)[0]++;
    depth = 0;
    played++;
    return true;
  }

  int played() {
    return played;
  }
}
