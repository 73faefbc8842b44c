package io.ashlar.storage.btree;

import org.jspecify.annotations.Nullable;

/**
 * The body of a transaction or a read that has a result, and may throw a checked exception.
 *
 * @param <T> the type of the argument
 * @param <R> the type of the result
 * @param <X> the type of the checked exceptions, which the compiler infers
 */
@FunctionalInterface
public interface CheckedFunction<T, R extends @Nullable Object, X extends Exception> {
  /**
   * Runs the function.
   *
   * @param argument the transaction or snapshot
   * @return the result
   * @throws X if the function fails
   */
  R apply(T argument) throws X;
}
