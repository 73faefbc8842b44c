package io.ashlar.sharding;

import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * The statements of a {@linkplain ShardedDatabase#transaction transaction} on one key.
 *
 * @param <T> the type of the result
 * @param <X> the type of the work's own checked exception
 */
@FunctionalInterface
public interface TransactionWork<T extends @Nullable Object, X extends Exception> {
  /**
   * Runs the statements. Return to commit them, or throw to roll them back.
   *
   * @param connection the pool's own connection. Do not commit it, roll it back, close it, or keep
   *     it; savepoints are allowed
   * @return the result of the transaction
   * @throws SQLException if a statement fails
   * @throws X if the work fails for another reason
   */
  T run(Connection connection) throws SQLException, X;
}
