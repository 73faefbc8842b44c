package io.ashlar.testkit.history;

import io.ashlar.testkit.clock.RunClock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether a recorded history is linearizable. A history is linearizable if its results can
 * be explained by the operations taking effect one at a time, each at some instant between its
 * invocation and its return (Herlihy and Wing 1990).
 *
 * <pre>{@code
 * LinearizabilityChecker.ofDefaults(new KeyValueModel()).assertLinearizable(recorder.history());
 * }</pre>
 *
 * <p>Immutable and thread-safe; a check runs on the calling thread.
 *
 * <h2>The search</h2>
 *
 * Deciding this is NP-complete (Gibbons and Korach 1997), yet quick in practice, since few
 * operations overlap at any time. Wing and Gong (1993) use a depth-first search. The candidates for
 * the next position are the remaining operations that were invoked before any remaining operation
 * returned. The search picks a candidate whose result the model accepts, continues with the rest,
 * and backtracks if that fails. Lowe (2017) makes this practical by memoization. The rest of the
 * search depends only on the <em>configuration</em>, which is the set of operations that have taken
 * effect together with the resulting state, so no configuration is explored twice. This checker
 * adds several optimizations for deterministic models:
 *
 * <ul>
 *   <li><b>A read that fits is taken immediately.</b> A {@linkplain Model#isRead read} that may
 *       come next and fits can be moved to this place in any order that has it later. The search
 *       therefore never has to backtrack over it.
 *   <li><b>Operations of unknown outcome</b> may come anywhere after their invocation and need not
 *       come at all; a search is done when all operations with a response are explained. Each of
 *       these operations doubles the search space, so the checker prunes them in three ways. It
 *       tries them last, shortest sequences first. Of several with equal inputs, it tries only the
 *       first. It also skips a configuration that it has already reached with fewer of them.
 *   <li><b>A state that contradicts a later response</b> makes the search backtrack immediately, if
 *       the model can detect the contradiction ({@link Model#mayLeadTo}). An outage leaves many
 *       appends of unknown outcome, and the next read says which of them took effect.
 *   <li><b>The size of a configuration depends on concurrency, not on history length</b>: a
 *       configuration is stored as the few operations left out and hashed incrementally, and the
 *       search uses no recursion, so a history of 100,000 operations on one object is no different
 *       from many short ones.
 * </ul>
 *
 * <p>Partitions ({@link Model#partition}) are checked one by one, smallest first, so that a
 * violation in a small one is found before the budget is spent on a large one.
 *
 * <h2>The verdict</h2>
 *
 * A {@linkplain Verdict.Linearizable linearizable} history comes with an order that explains it. A
 * {@linkplain Verdict.Violation violation} comes with the longest linearizable prefix and the
 * reason why it cannot be extended. The search is limited by a step budget, which is the same on
 * every machine, by a time limit, and by the memory for each partition's states. If it reaches a
 * limit, the verdict is {@linkplain Verdict.Unknown unknown}. That is not a pass: {@link
 * #assertLinearizable} fails on it.
 *
 * <h2>References</h2>
 *
 * <ol>
 *   <li>M. Herlihy, J. Wing. Linearizability: a correctness condition for concurrent objects. ACM
 *       TOPLAS 12(3), 1990. This paper also proves locality, which allows partitions to be checked
 *       separately.
 *   <li>J. Wing, C. Gong. Testing and verifying concurrent objects. Journal of Parallel and
 *       Distributed Computing 17, 1993.
 *   <li>P. Gibbons, E. Korach. Testing shared memories. SIAM Journal on Computing 26(4), 1997.
 *   <li>A. Horn, D. Kroening. Faster linearizability checking via P-compositionality. FORTE 2015.
 *   <li>G. Lowe. Testing for linearizability. Concurrency and Computation: Practice and Experience
 *       29(4), 2017.
 * </ol>
 *
 * <p>The tools Knossos (K. Kingsbury) and Porcupine (A. Athalye) have shown the value of such a
 * checker in testing distributed systems.
 *
 * @param <S> the state type of the model
 * @param <I> the input type
 * @param <O> the output type
 */
public final class LinearizabilityChecker<S, I, O> {
  private static final long EVIDENCE_STEPS = 200_000;

  private final Model<S, I, O> model;
  private final long stepBudget;
  private final Duration timeLimit;
  private final LongSupplier nanoTicker;
  private final @Nullable Path pictures;

  private LinearizabilityChecker(Builder<S, I, O> builder) {
    model = builder.model;
    stepBudget = builder.stepBudget;
    timeLimit = builder.timeLimit;
    nanoTicker = builder.nanoTicker;
    pictures = builder.pictures;
  }

  /**
   * {@return a checker with the default budget, which writes no pictures}
   *
   * @param model the specification
   * @param <S> the state type of the model
   * @param <I> the input type
   * @param <O> the output type
   */
  public static <S, I, O> LinearizabilityChecker<S, I, O> ofDefaults(Model<S, I, O> model) {
    return builder(model).build();
  }

  /**
   * {@return a builder of a checker, with the default options}
   *
   * @param model the specification
   * @param <S> the state type of the model
   * @param <I> the input type
   * @param <O> the output type
   */
  public static <S, I, O> Builder<S, I, O> builder(Model<S, I, O> model) {
    return new Builder<>(model);
  }

  /**
   * Decides whether a history is linearizable.
   *
   * @param history the history
   * @return the verdict
   */
  public Verdict<S, I, O> check(History<I, O> history) {
    SearchBudget budget = new SearchBudget(stepBudget, timeLimit, nanoTicker);
    Map<Object, List<Operation<I, O>>> orders = new LinkedHashMap<>();
    List<Object> undecided = new ArrayList<>();
    String reason = "";
    for (Map.Entry<Object, List<Operation<I, O>>> part : smallestFirst(history)) {
      Search<S, I, O> search = new Search<>(model, part.getValue(), budget);
      switch (search.run()) {
        case EXPLAINED -> orders.put(part.getKey(), search.order());
        case EXHAUSTED -> {
          undecided.add(part.getKey());
          reason = search.reason();
        }
        case REFUTED -> {
          return evidence(part.getKey(), part.getValue(), search);
        }
      }
    }
    return undecided.isEmpty()
        ? new Verdict.Linearizable<>(orders, budget.steps())
        : new Verdict.Unknown<>(List.copyOf(undecided), reason, budget.steps());
  }

  /**
   * Returns the evidence of a violation. A search with pruning proves the violation, but may miss
   * the longest linearizable prefix, so a second search without pruning looks for that prefix.
   */
  private Verdict<S, I, O> evidence(
      Object partition, List<Operation<I, O>> operations, Search<S, I, O> search) {
    if (!search.hasPruned()) {
      return search.violation(partition);
    }
    SearchBudget budget = new SearchBudget(EVIDENCE_STEPS, timeLimit, nanoTicker);
    Search<S, I, O> thorough = new Search<>(model, operations, budget, false);
    thorough.run();
    return thorough.violation(partition);
  }

  private List<Map.Entry<Object, List<Operation<I, O>>>> smallestFirst(History<I, O> history) {
    Map<Object, List<Operation<I, O>>> parts = new LinkedHashMap<>();
    for (Operation<I, O> operation : history.operations()) {
      parts
          .computeIfAbsent(model.partition(operation.input()), key -> new ArrayList<>())
          .add(operation);
    }
    List<Map.Entry<Object, List<Operation<I, O>>>> ordered = new ArrayList<>(parts.entrySet());
    ordered.sort(Comparator.comparingInt(part -> part.getValue().size()));
    return ordered;
  }

  /**
   * Asserts that a history is linearizable and contains at least one completed operation.
   *
   * <p>A history without completed operations is trivially linearizable, so without the second
   * check, a test would pass while its server was down. Inside a {@code SimulationCheck} scenario,
   * the history only has to be non-empty, because faults may prevent all responses in a single run.
   * The sweep fails instead if no run has a response.
   *
   * @param history the history
   * @throws AssertionError if the history fails either check, or if the search reaches a limit
   *     before it has a result. The message contains the evidence, and the location of the picture
   *     if one was written
   * @throws UncheckedIOException if the picture cannot be written
   */
  public void assertLinearizable(History<I, O> history) {
    requireContent(history);
    Verdict<S, I, O> verdict = check(history);
    if (verdict.kind() == Verdict.Kind.LINEARIZABLE) {
      return;
    }
    String evidence = verdict.toString();
    if (pictures != null && verdict instanceof Verdict.Violation<S, I, O> violation) {
      try {
        evidence += "\npicture: " + ViolationPicture.write(violation, pictures).toUri();
      } catch (IOException e) {
        throw new UncheckedIOException("pictures=" + pictures + "; " + evidence, e);
      }
    }
    if (verdict instanceof Verdict.Violation<S, I, O> violation) {
      throw new NotLinearizableError(
          evidence,
          history.timed() ? violation.deadline().returned() : NotLinearizableError.UNTIMED);
    }
    throw new AssertionError(evidence);
  }

  private static void requireContent(History<?, ?> history) {
    if (history.size() == 0) {
      throw new AssertionError("the history is empty, which shows nothing");
    }
    boolean hasResponse =
        history.operations().stream()
            .anyMatch(operation -> operation.outcome() == Operation.Outcome.OK);
    boolean simulated = RunClock.reportHistory(hasResponse);
    if (!hasResponse && !simulated) {
      throw new AssertionError(
          "none of " + history.size() + " operations completed, which shows nothing");
    }
  }

  /**
   * Builds a {@link LinearizabilityChecker}. Not thread-safe.
   *
   * @param <S> the state type of the model
   * @param <I> the input type
   * @param <O> the output type
   */
  public static final class Builder<S, I, O> {
    private final Model<S, I, O> model;
    private long stepBudget = 20_000_000;
    private Duration timeLimit = Duration.ofSeconds(30);
    private LongSupplier nanoTicker = System::nanoTime;
    private @Nullable Path pictures;

    private Builder(Model<S, I, O> model) {
      this.model = Objects.requireNonNull(model, "model");
    }

    /**
     * Sets how many steps (see {@link Verdict#steps}) a check may take; default 20,000,000, which
     * takes a few seconds.
     *
     * @param steps at least 1
     * @return this builder
     */
    public Builder<S, I, O> stepBudget(long steps) {
      if (steps < 1) {
        throw new IllegalArgumentException("stepBudget=" + steps + ", must be >= 1");
      }
      this.stepBudget = steps;
      return this;
    }

    /**
     * Sets how long a check may take; default 30 s. The clock is checked every thousand steps.
     *
     * @param limit any positive duration
     * @return this builder
     */
    public Builder<S, I, O> timeLimit(Duration limit) {
      if (limit.isZero() || limit.isNegative()) {
        throw new IllegalArgumentException("timeLimit=" + limit + ", must be > 0");
      }
      this.timeLimit = limit;
      return this;
    }

    /**
     * Sets the clock that measures the time limit; default {@link System#nanoTime}.
     *
     * @param ticker nanoseconds, never running backwards
     * @return this builder
     */
    public Builder<S, I, O> nanoTicker(LongSupplier ticker) {
      this.nanoTicker = Objects.requireNonNull(ticker, "ticker");
      return this;
    }

    /**
     * Sets the folder in which {@link #assertLinearizable} writes a {@linkplain ViolationPicture
     * picture} of a violation, such as {@code target/violations}; by default it writes none.
     *
     * @param directory created if it does not exist
     * @return this builder
     */
    public Builder<S, I, O> picturesIn(Path directory) {
      this.pictures = Objects.requireNonNull(directory, "directory");
      return this;
    }

    /** {@return the checker} */
    public LinearizabilityChecker<S, I, O> build() {
      return new LinearizabilityChecker<>(this);
    }
  }
}
