package io.ashlar.testkit.history;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Explains a failed search. It records the longest linearizable prefix, the operation that had to
 * take effect next because it returned first, and why each candidate for the next position does not
 * fit.
 *
 * <p>Moves are numbered as in {@link Search}. Immutable.
 */
final class Evidence<S, I, O> {
  private final Model<S, I, O> model;
  private final List<Operation<I, O>> completed;
  private final List<Operation<I, O>> unknown;

  Evidence(Model<S, I, O> model, List<Operation<I, O>> completed, List<Operation<I, O>> unknown) {
    this.model = model;
    this.completed = completed;
    this.unknown = unknown;
  }

  /**
   * Returns the description of a violation.
   *
   * @param partition the partition
   * @param moves the longest linearizable prefix that the search has found
   * @param steps the number of search steps
   */
  Verdict.Violation<S, I, O> violation(Object partition, int[] moves, long steps) {
    S initial = model.initialState();
    S current = initial;
    List<Verdict.Step<S, I, O>> prefix = new ArrayList<>();
    boolean[] completedTaken = new boolean[completed.size()];
    for (int move : moves) {
      Operation<I, O> operation = move >= 0 ? completed.get(move) : unknown.get(~move);
      S after = model.next(current, operation.input());
      if (after == null) {
        throw new IllegalStateException(operation + " took place before in state " + current);
      }
      current = after;
      prefix.add(new Verdict.Step<>(operation, current));
      if (move >= 0) {
        completedTaken[move] = true;
      }
    }
    List<Operation<I, O>> rest = without(completed, completedTaken);
    Operation<I, O> deadline = rest.get(0);
    for (Operation<I, O> operation : rest) {
      deadline = operation.returned() < deadline.returned() ? operation : deadline;
    }
    List<Verdict.Candidate<I, O>> candidates = new ArrayList<>();
    for (Operation<I, O> operation : rest) {
      if (operation.invoked() <= deadline.returned()) {
        candidates.add(new Verdict.Candidate<>(operation, outputIn(current, operation.input())));
      }
    }
    List<Operation<I, O>> all = new ArrayList<>(completed);
    all.addAll(unknown);
    return new Verdict.Violation<>(
        partition,
        initial,
        new History<>(all).operations(),
        List.copyOf(prefix),
        deadline,
        List.copyOf(candidates),
        steps);
  }

  private @Nullable O outputIn(S before, I input) {
    return model.next(before, input) == null ? null : model.output(before, input);
  }

  private static <T> List<T> without(List<T> items, boolean[] taken) {
    List<T> rest = new ArrayList<>();
    for (int i = 0; i < taken.length; i++) {
      if (!taken[i]) {
        rest.add(items.get(i));
      }
    }
    return rest;
  }
}
