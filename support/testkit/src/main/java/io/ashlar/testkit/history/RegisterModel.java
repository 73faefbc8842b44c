package io.ashlar.testkit.history;

import java.util.Objects;

/**
 * The specification of a register with read, write and compare-and-set. A read returns {@link
 * Reply#value(Object)}, a failed compare-and-set returns {@link Reply#rejected}, and all other
 * operations return {@link Reply#done}.
 *
 * @param <V> the type of value, compared by {@code equals}; choose a sentinel value to represent an
 *     empty register
 */
public final class RegisterModel<V> implements Model<V, RegisterModel.Input<V>, Reply<V>> {
  private final V initial;

  /**
   * Creates the specification.
   *
   * @param initial the value before the first write
   */
  public RegisterModel(V initial) {
    this.initial = Objects.requireNonNull(initial, "initial");
  }

  @Override
  public V initialState() {
    return initial;
  }

  @Override
  public V next(V state, Input<V> input) {
    return input.next(state);
  }

  @Override
  public Reply<V> output(V state, Input<V> input) {
    return input.reply(state);
  }

  @Override
  public boolean isRead(Input<V> input, Reply<V> output) {
    return input instanceof Read || output.equals(Reply.rejected());
  }

  /**
   * An operation on a register.
   *
   * @param <V> the type of value
   */
  public sealed interface Input<V> {
    /**
     * {@return the value after this operation}
     *
     * @param value the value before
     */
    V next(V value);

    /**
     * {@return the reply of this operation}
     *
     * @param value the value before
     */
    Reply<V> reply(V value);
  }

  /**
   * Reads the value.
   *
   * @param <V> the type of value
   */
  public record Read<V>() implements Input<V> {
    @Override
    public V next(V value) {
      return value;
    }

    @Override
    public Reply<V> reply(V value) {
      return Reply.value(value);
    }

    @Override
    public String toString() {
      return "read";
    }
  }

  /**
   * Replaces the value.
   *
   * @param value the new value
   * @param <V> the type of value
   */
  public record Write<V>(V value) implements Input<V> {
    @Override
    public V next(V before) {
      return value;
    }

    @Override
    public Reply<V> reply(V before) {
      return Reply.done();
    }

    @Override
    public String toString() {
      return "write(" + value + ")";
    }
  }

  /**
   * Replaces the value if it is the expected one.
   *
   * @param expected the value it must have
   * @param replacement the value it then gets
   * @param <V> the type of value
   */
  public record CompareAndSet<V>(V expected, V replacement) implements Input<V> {
    @Override
    public V next(V before) {
      return before.equals(expected) ? replacement : before;
    }

    @Override
    public Reply<V> reply(V before) {
      return Reply.doneIf(before.equals(expected));
    }

    @Override
    public String toString() {
      return "cas(" + expected + ", " + replacement + ")";
    }
  }
}
