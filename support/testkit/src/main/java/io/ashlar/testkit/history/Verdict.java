package io.ashlar.testkit.history;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The result of checking a history with a {@link LinearizabilityChecker}, with the evidence.
 * Immutable.
 *
 * @param <S> the state type of the model
 * @param <I> the input type
 * @param <O> the output type
 */
public sealed interface Verdict<S, I, O> {

  /** The possible results of a check. */
  enum Kind {
    /** Some sequential order explains the history. */
    LINEARIZABLE,
    /** No sequential order explains it. */
    VIOLATION,
    /** The search reached a limit, so the history may or may not be linearizable. */
    UNKNOWN
  }

  /** {@return which verdict this is} */
  Kind kind();

  /**
   * Returns how many times the search asked the model for the effect of an operation: the cost of
   * the verdict, the same on every machine.
   *
   * @return the number, at least 0
   */
  long steps();

  /**
   * A sequential order explains the history.
   *
   * @param orders a valid order for each partition. It contains all completed operations, and those
   *     operations of unknown outcome that are needed to explain them
   * @param steps the number of search steps
   * @param <S> the state type of the model
   * @param <I> the input type
   * @param <O> the output type
   */
  record Linearizable<S, I, O>(Map<Object, List<Operation<I, O>>> orders, long steps)
      implements Verdict<S, I, O> {
    @Override
    public Kind kind() {
      return Kind.LINEARIZABLE;
    }

    @Override
    public String toString() {
      return "linearizable: " + orders.size() + " partition(s), " + steps + " steps";
    }
  }

  /**
   * No sequential order explains the operations of one partition.
   *
   * @param partition the partition
   * @param initialState the state before its first operation
   * @param operations its operations except the failed ones, by time of invocation
   * @param prefix the longest order found that explains some of them and breaks no real-time order
   * @param deadline the operation that returns earliest among those missing from the prefix. It
   *     would have had to take effect before it returned
   * @param candidates the operations that may come next after the prefix, and why each does not fit
   * @param steps the number of search steps
   * @param <S> the state type of the model
   * @param <I> the input type
   * @param <O> the output type
   */
  record Violation<S, I, O>(
      Object partition,
      S initialState,
      List<Operation<I, O>> operations,
      List<Step<S, I, O>> prefix,
      Operation<I, O> deadline,
      List<Candidate<I, O>> candidates,
      long steps)
      implements Verdict<S, I, O> {
    private static final int MAX_STEPS_SHOWN = 8;
    private static final int MAX_STATE_LENGTH = 200;

    @Override
    public Kind kind() {
      return Kind.VIOLATION;
    }

    /** {@return the state in which the prefix ends} */
    public S stateAtEnd() {
      return prefix.isEmpty() ? initialState : prefix.getLast().state();
    }

    /** Returns a short explanation of the violation. */
    @Override
    public String toString() {
      StringBuilder text = new StringBuilder("not linearizable: ");
      text.append(partition.equals("") ? "the history" : "partition " + partition);
      text.append(" of ").append(operations.size()).append(" operations; the longest prefix that ");
      text.append("some order explains has ").append(prefix.size()).append('\n');
      int omitted = Math.max(0, prefix.size() - MAX_STEPS_SHOWN);
      if (omitted > 0) {
        text.append("  ... ").append(omitted).append(" operations, then\n");
      }
      for (Step<S, I, O> step : prefix.subList(omitted, prefix.size())) {
        text.append("  ").append(step.operation());
        text.append("   [state ").append(shortened(step.state())).append("]\n");
      }
      text.append("in state ")
          .append(shortened(stateAtEnd()))
          .append(" no operation can come next:\n");
      for (Candidate<I, O> candidate : candidates) {
        text.append("  ").append(candidate).append('\n');
      }
      return text.append("yet by now this one had returned\n  ").append(deadline).toString();
    }

    private static String shortened(Object state) {
      return TimelineLayout.shorten(state.toString(), MAX_STATE_LENGTH);
    }
  }

  /**
   * The search reached a limit before it had a result. This is not a pass.
   *
   * @param undecided the partitions without a result
   * @param reason which limit stopped it
   * @param steps the number of search steps
   * @param <S> the state type of the model
   * @param <I> the input type
   * @param <O> the output type
   */
  record Unknown<S, I, O>(List<Object> undecided, String reason, long steps)
      implements Verdict<S, I, O> {
    @Override
    public Kind kind() {
      return Kind.UNKNOWN;
    }

    @Override
    public String toString() {
      return "unknown whether linearizable: "
          + reason
          + ", with "
          + undecided.size()
          + " partition(s) undecided, the smallest of them "
          + undecided.get(0);
    }
  }

  /**
   * An operation in a sequential order.
   *
   * @param operation the operation
   * @param state the state after it
   * @param <S> the state type of the model
   * @param <I> the input type
   * @param <O> the output type
   */
  record Step<S, I, O>(Operation<I, O> operation, S state) {}

  /**
   * An operation that could come next in real-time order, but whose result contradicts the model.
   *
   * @param operation the operation
   * @param wouldReturn what it would have returned there, which differs from what it did; null if
   *     it cannot take place there
   * @param <I> the input type
   * @param <O> the output type
   */
  record Candidate<I, O>(Operation<I, O> operation, @Nullable O wouldReturn) {
    @Override
    public String toString() {
      return operation
          + (wouldReturn == null ? ", which cannot take place" : ", which would be " + wouldReturn);
    }
  }
}
