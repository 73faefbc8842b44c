package io.ashlar.testkit.history;

import org.jspecify.annotations.Nullable;

/**
 * The sequential specification of an object: what each operation does and returns when operations
 * come one at a time.
 *
 * <p>A model is a deterministic state machine. In a given state an input either cannot take place
 * (for example, acquiring a lock that is held), or leads to one next state and returns one output.
 * An object that may choose among several behaviors is modeled by a state that is the set of the
 * states it may be in.
 *
 * <p>States and outputs must be values: immutable, compared by {@code equals} and hashed by {@code
 * hashCode}, because the checker remembers the states it has visited. Inputs must have {@code
 * equals} and {@code hashCode} too; a good {@code toString} of all three makes a violation
 * readable. Implementations must be stateless and therefore thread-safe.
 *
 * @param <S> a state of the object
 * @param <I> the input type: the operation with its arguments
 * @param <O> the output type
 */
public interface Model<S, I, O> {

  /**
   * Returns the state before the first operation.
   *
   * @return the same state, by {@code equals}, at each call
   */
  S initialState();

  /**
   * Returns the state after an input has taken place, regardless of its output.
   *
   * @param state the state before
   * @param input the operation
   * @return the state after, which may be {@code state} itself; null if the operation cannot take
   *     place in this state
   */
  @Nullable S next(S state, I input);

  /**
   * {@return the output of an input that takes place in a state}
   *
   * @param state the state before
   * @param input an operation that can take place in it
   */
  O output(S state, I input);

  /**
   * {@return whether an operation with this output is read-only} Such an operation leaves the state
   * unchanged in every state in which it can produce this output. Reads and rejected
   * compare-and-sets are read-only. A write is not, even if it happens to write the current value.
   *
   * <p>This is an optimization that reduces backtracking. The default, false, is always safe.
   *
   * @param input the operation
   * @param output the result that the client received
   */
  default boolean isRead(I input, O output) {
    return false;
  }

  /**
   * Returns whether an operation may still have this output, if only operations that {@linkplain
   * #buildsOnState build on the state} come before it.
   *
   * <p>This lets the checker abandon an order as soon as its state contradicts a later response.
   * Ten appends of unknown outcome can be ordered in millions of ways, but a value that was read
   * shows which of them took effect, and in which order: a state that is not a prefix of that value
   * cannot lead to it. The default, true, is always safe.
   *
   * @param state a state
   * @param output the response of a later {@linkplain #isRead read}
   * @return false if no such operations lead from the state to the response
   */
  default boolean mayLeadTo(S state, O output) {
    return true;
  }

  /**
   * Returns whether the state after an operation depends on the previous state, as after an append
   * or a read. A write that replaces the state does not build on it: every response is possible
   * after it.
   *
   * @param input an operation
   * @return whether {@link #mayLeadTo} remains valid even if this operation may come in between;
   *     false by default
   */
  default boolean buildsOnState(I input) {
    return false;
  }

  /**
   * Returns how much memory a state takes beyond the few dozen bytes of a small object, and beyond
   * what it shares with its inputs and with other states.
   *
   * <p>The checker keeps every state it has seen. A model whose states grow with the history, such
   * as an append-only list, should override this method. Then a history too long for the memory
   * ends in the verdict {@linkplain Verdict.Unknown unknown} instead of an {@link
   * OutOfMemoryError}. The default is 0.
   *
   * @param state a state
   * @return an estimate in bytes, at least 0
   */
  default long stateBytes(S state) {
    return 0;
  }

  /**
   * Returns the part of the object that an input concerns, such as its key.
   *
   * <p>Operations of different partitions have separate states, each beginning with {@link
   * #initialState()}, and are checked separately: a history of independent objects is linearizable
   * if and only if the history of each is (locality, Herlihy and Wing 1990; Horn and Kroening 2015
   * use it to split one map by its keys). Partitioning can reduce an infeasible check to
   * milliseconds, so a model of a map should override this method. The default is one partition.
   *
   * @param input an operation
   * @return the partition, a value with {@code equals} and {@code hashCode}
   */
  default Object partition(I input) {
    return "";
  }
}
