package io.ashlar.storage.btree;

/**
 * The body of a transaction that has no result, and may throw a checked exception.
 *
 * @param <T> the type of the argument
 * @param <X> the type of the checked exceptions, which the compiler infers
 */
@FunctionalInterface
public interface CheckedConsumer<T, X extends Exception> {
  /**
   * Runs the function.
   *
   * @param argument the transaction
   * @throws X if the function fails
   */
  void accept(T argument) throws X;
}
