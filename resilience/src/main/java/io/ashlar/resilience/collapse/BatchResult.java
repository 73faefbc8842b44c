package io.ashlar.resilience.collapse;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The result for one key of a batch: a value or an exception.
 *
 * @param <V> the type of the value
 */
public final class BatchResult<V extends @Nullable Object> {
  private final V value;
  private final @Nullable Throwable failure;

  private BatchResult(V value, @Nullable Throwable failure) {
    this.value = value;
    this.failure = failure;
  }

  /**
   * {@return a result with a value}
   *
   * @param value the value
   * @param <V> the type of the value
   */
  public static <V extends @Nullable Object> BatchResult<V> value(V value) {
    return new BatchResult<>(value, null);
  }

  /**
   * {@return a result with an exception for this key alone}
   *
   * @param failure the exception
   * @param <V> the type of the missing value
   */
  @SuppressWarnings("NullAway") // the value is not read
  public static <V extends @Nullable Object> BatchResult<V> failure(Throwable failure) {
    return new BatchResult<>(null, Objects.requireNonNull(failure, "failure"));
  }

  /** Returns whether the value has reached the caller of a request. */
  boolean completes(CompletableFuture<V> request) {
    return failure == null ? request.complete(value) : request.completeExceptionally(failure);
  }

  boolean hasValue() {
    return failure == null;
  }

  V value() {
    return value;
  }
}
