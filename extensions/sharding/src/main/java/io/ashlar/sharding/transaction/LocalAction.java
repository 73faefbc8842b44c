package io.ashlar.sharding.transaction;

import java.sql.Connection;

/** Work in one database, which commits exactly once. */
@FunctionalInterface
public interface LocalAction {
  /**
   * Does the work. Any exception rolls it back.
   *
   * @param connection the pool's own connection, in a transaction that the saga commits. Do not
   *     commit it, roll it back or close it
   * @param call the arguments
   * @throws Exception if the work fails
   */
  void run(Connection connection, SagaCall call) throws Exception;
}
