package io.ashlar.testkit.simulation;

/** The listening side of a port. */
@FunctionalInterface
public interface ConnectionAcceptor {
  /**
   * Accepts a new connection.
   *
   * @param connection the accepting side of it
   * @return the handler of this side
   */
  ConnectionHandler accept(SimulatedConnection connection);
}
