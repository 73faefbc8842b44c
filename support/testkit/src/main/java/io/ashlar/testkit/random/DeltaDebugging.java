package io.ashlar.testkit.random;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Shrinks a list that makes a test fail until no element can be removed, using delta debugging.
 *
 * <p><b>The algorithm.</b> {@code ddmin} of A. Zeller and R. Hildebrandt, "Simplifying and
 * Isolating Failure-Inducing Input", IEEE TSE 28(2), 2002, section 3. The list is cut into {@code
 * n} chunks; if it still fails without one of them, that chunk is removed. Otherwise {@code n} is
 * doubled. When chunks have one element and none can be left out, the list is <em>1-minimal</em>:
 * removing any single element makes the failure vanish. Because large chunks are tried first, a
 * list of {@code m} elements with only a few relevant ones takes about {@code log m} runs per
 * relevant element; the worst case is quadratic, hence the bound on runs.
 *
 * <p>This implementation differs from the paper in two ways. It tries the empty list first, which
 * quickly identifies a test that always fails. It also tests only the complements of chunks,
 * because a small chunk by itself almost never fails.
 *
 * <p>The testkit uses this class to shrink both operation sequences and fault schedules. The order
 * of the elements is kept.
 */
public final class DeltaDebugging {
  private DeltaDebugging() {}

  /**
   * The result of a reduction.
   *
   * @param elements the reduced list, still failing; immutable
   * @param runs how many times the test was run
   * @param minimal true if no single element can be left out, false if the runs were used up first
   * @param <T> the type of the elements
   */
  public record Reduced<T>(List<T> elements, int runs, boolean minimal) {
    /** Copies the list. */
    public Reduced {
      elements = List.copyOf(elements);
    }
  }

  /**
   * Reduces a list that is known to fail.
   *
   * @param failing the failing list; not changed
   * @param fails the test: true if the given list fails in the same way. Must be repeatable
   * @param maxRuns how often to run the test at most, at least 1
   * @param <T> the type of the elements
   * @return the shortest failing list found
   */
  public static <T> Reduced<T> reduce(
      List<T> failing, Predicate<? super List<T>> fails, int maxRuns) {
    if (maxRuns < 1) {
      throw new IllegalArgumentException("maxRuns=" + maxRuns + ", must be >= 1");
    }
    List<T> current = List.copyOf(failing);
    if (current.isEmpty()) {
      return new Reduced<>(current, 0, true);
    }
    int runs = 1;
    if (fails.test(List.of())) {
      return new Reduced<>(List.of(), runs, true);
    }
    int chunks = Math.min(2, current.size());
    while (current.size() > 1) {
      boolean reduced = false;
      for (int chunk = 0; chunk < chunks && !reduced; chunk++) {
        if (runs == maxRuns) {
          return new Reduced<>(current, runs, false);
        }
        List<T> rest = without(current, chunk, chunks);
        runs++;
        if (fails.test(rest)) {
          current = rest;
          chunks = Math.min(Math.max(2, chunks - 1), current.size());
          reduced = true;
        }
      }
      if (!reduced) {
        if (chunks == current.size()) {
          break;
        }
        chunks = Math.min(current.size(), chunks * 2);
      }
    }
    return new Reduced<>(current, runs, true);
  }

  private static <T> List<T> without(List<T> list, int chunk, int chunks) {
    int from = (int) ((long) list.size() * chunk / chunks);
    int to = (int) ((long) list.size() * (chunk + 1) / chunks);
    List<T> rest = new ArrayList<>(list.size() - (to - from));
    rest.addAll(list.subList(0, from));
    rest.addAll(list.subList(to, list.size()));
    return List.copyOf(rest);
  }
}
