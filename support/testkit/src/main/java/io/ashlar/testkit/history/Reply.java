package io.ashlar.testkit.history;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The output of an operation in the built-in models: a value, done, or rejected. Immutable,
 * compared by value.
 *
 * @param <V> the type of value
 */
public final class Reply<V> {
  private static final Reply<?> DONE = new Reply<>("done", null);
  private static final Reply<?> REJECTED = new Reply<>("rejected", null);

  private final String kind;
  private final @Nullable V value;

  private Reply(String kind, @Nullable V value) {
    this.kind = kind;
    this.value = value;
  }

  /**
   * {@return the reply of a read}
   *
   * @param value the value that was read; {@link KeyValueModel} uses the empty string for a missing
   *     value
   * @param <V> the type of value
   */
  public static <V> Reply<V> value(V value) {
    return new Reply<>(
        "value",
        Objects.requireNonNull(value, "value is null: the models take the empty string for none"));
  }

  /**
   * {@return the reply of an operation that took effect and returns nothing}
   *
   * @param <V> the type of value
   */
  @SuppressWarnings("unchecked")
  public static <V> Reply<V> done() {
    return (Reply<V>) DONE;
  }

  /**
   * {@return the reply of an operation whose condition did not hold: a compare that found another
   * value, a lock that was taken}
   *
   * @param <V> the type of value
   */
  @SuppressWarnings("unchecked")
  public static <V> Reply<V> rejected() {
    return (Reply<V>) REJECTED;
  }

  /**
   * {@return {@link #done} if the condition held, and {@link #rejected} otherwise}
   *
   * @param held whether the condition held
   * @param <V> the type of value
   */
  public static <V> Reply<V> doneIf(boolean held) {
    return held ? done() : rejected();
  }

  /** Returns the value, null if the reply has none. */
  @Nullable V valueOrNull() {
    return value;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Reply<?> reply
        && kind.equals(reply.kind)
        && Objects.equals(value, reply.value);
  }

  @Override
  public int hashCode() {
    return 31 * kind.hashCode() + Objects.hashCode(value);
  }

  /** Returns the value, or {@code done}, or {@code rejected}. */
  @Override
  public String toString() {
    return value == null ? kind : value.toString();
  }
}
