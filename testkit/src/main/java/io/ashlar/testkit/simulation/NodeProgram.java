package io.ashlar.testkit.simulation;

/**
 * The program of a node: started when the node is added to the simulation and after every restart.
 *
 * <p>State that a crash must erase belongs into objects made by {@link #start}; what survives
 * belongs on the node's file system.
 */
@FunctionalInterface
public interface NodeProgram {
  /**
   * Starts a new incarnation of the node: recovers its state, registers its handlers and timers.
   *
   * @param node the node, up, without handlers and timers
   * @throws Exception if it cannot start; fails the simulation's run
   */
  void start(SimulatedNode node) throws Exception;

  /**
   * Called after the node has crashed. Its timers and handlers have ended; a dead process cannot
   * act, so this is for the test's own records and for releasing real resources.
   *
   * @param node the node, down
   * @param kind how it went down
   */
  default void crashed(SimulatedNode node, CrashKind kind) {}
}
