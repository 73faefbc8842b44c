package io.ashlar.benchmarks.harness.goals;

import io.ashlar.benchmarks.harness.Case;
import io.ashlar.benchmarks.harness.Subject;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * All goals, checked against the existing suites.
 *
 * @param all the goals
 */
public record Goals(List<Goal> all) {

  /** No goals. */
  public static final Goals NONE = new Goals(List.of());

  public Goals {
    all = List.copyOf(all);
  }

  /** Returns the goal for a comparison with the given subject. */
  public Optional<Goal> against(String suite, String caseName, String metric, String peer) {
    return all.stream()
        .filter(goal ->
            isFor(goal, suite, caseName, metric)
                && (Objects.equals(goal.peer(), peer) || isForEverybody(goal)))
        .findFirst();
  }

  /**
   * Returns whether a goal needs the subject. Our subject and its twin are always needed. If a case
   * has no goals, all its subjects are.
   */
  public boolean need(Case measured, Subject subject) {
    switch (subject.role()) {
      case OURS, TWIN, BEFORE -> {
        return true;
      }
      default -> {}
    }
    List<Goal> goals =
        all.stream()
            .filter(goal ->
                goal.suite().equals(measured.suite()) && goal.caseName().equals(measured.name()))
            .toList();
    return goals.isEmpty()
        || goals.stream()
            .anyMatch(goal -> subject.name().equals(goal.peer()) || isForEverybody(goal));
  }

  private static boolean isForEverybody(Goal goal) {
    return goal.kind() == GoalKind.EXPERIMENT && goal.peer() == null;
  }

  /** Returns the goal for our own result. */
  public Optional<Goal> absolute(String suite, String caseName, String metric) {
    return all.stream()
        .filter(goal -> isFor(goal, suite, caseName, metric) && goal.kind() == GoalKind.ABSOLUTE)
        .findFirst();
  }

  private static boolean isFor(Goal goal, String suite, String caseName, String metric) {
    return goal.suite().equals(suite)
        && goal.caseName().equals(caseName)
        && goal.metric().equals(metric);
  }
}
