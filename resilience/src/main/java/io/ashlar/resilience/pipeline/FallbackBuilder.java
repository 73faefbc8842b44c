package io.ashlar.resilience.pipeline;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Builds a {@link Fallback}. Its steps are tried in the order in which they were added. Not
 * thread-safe.
 *
 * @param <T> the type of the results
 */
public final class FallbackBuilder<T extends @Nullable Object> {
  private final List<Fallback.Step<T>> steps = new ArrayList<>();

  /**
   * Supplies a result in another way.
   *
   * @param <T> the type of the result
   */
  @FunctionalInterface
  public interface Alternative<T extends @Nullable Object> {
    /**
     * {@return another result}
     *
     * @param failure the exception of the call
     * @throws Exception if there is none; the next step is tried then. If no later step applies,
     *     the caller gets an unchecked exception in place of the call's
     */
    T to(Throwable failure) throws Exception;
  }

  FallbackBuilder() {}

  /**
   * Adds a step that applies to every exception.
   *
   * @param alternative supplies the result
   * @return this builder
   */
  public FallbackBuilder<T> to(Alternative<? extends T> alternative) {
    return to(failure -> true, alternative);
  }

  /**
   * Adds a step that applies to the exceptions that match a predicate.
   *
   * @param applies returns true for these exceptions; if it throws, the step does not apply
   * @param alternative supplies the result
   * @return this builder
   */
  public FallbackBuilder<T> to(
      Predicate<? super Throwable> applies, Alternative<? extends T> alternative) {
    Objects.requireNonNull(applies, "applies");
    Objects.requireNonNull(alternative, "alternative");
    steps.add(new Fallback.Step<>(applies, alternative));
    return this;
  }

  /**
   * Adds a step that always has the same result. Further steps are never tried.
   *
   * @param value the result
   * @return this builder
   */
  public FallbackBuilder<T> toValue(T value) {
    return to(failure -> value);
  }

  /**
   * Builds the fallback.
   *
   * @return a new fallback
   * @throws IllegalStateException if it has no step
   */
  public Fallback<T> build() {
    if (steps.isEmpty()) {
      throw new IllegalStateException("the fallback has no steps: add at least one");
    }
    return new Fallback<>(steps);
  }
}
