package io.ashlar.network;

/** Creates the handler of a new connection. */
@FunctionalInterface
public interface HandlerFactory {
  /**
   * Returns the handler of one side of a connection.
   *
   * @param connection this side; it is not open yet
   * @return a handler that belongs to this connection alone
   */
  ConnectionHandler create(Connection connection);
}
