package io.ashlar.testkit.simulation;

/**
 * The program of a node: started when the node is added to the simulation and after every restart.
 *
 * <p>Keep volatile state in objects that {@link #start} creates, so that a crash discards it. Keep
 * durable state on the node's file system.
 */
@FunctionalInterface
public interface NodeProgram {
  /**
   * Starts a new incarnation of the node: recovers its state, registers its handlers and timers.
   *
   * @param node the running node, which has no handlers or timers yet
   * @throws Exception if it cannot start; fails the simulation's run
   */
  void start(SimulatedNode node) throws Exception;

  /**
   * Called after the node has crashed. Its timers and handlers have ended; a dead process cannot
   * act, so this is for the test's own records and for releasing real resources. It is called a
   * second time if a {@link FaultKind#BLACKOUT} strikes while the process is still down after a
   * kill.
   *
   * @param node the node, down
   * @param kind how it went down
   */
  default void crashed(SimulatedNode node, CrashKind kind) {}
}
