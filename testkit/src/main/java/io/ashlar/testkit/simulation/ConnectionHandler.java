package io.ashlar.testkit.simulation;

/**
 * The callbacks of one side of a connection. An exception thrown here fails the simulation's run.
 */
public interface ConnectionHandler {
  /** Why a connection has ended. */
  enum End {
    /** The other side closed it, after all its bytes. */
    CLOSED_BY_PEER,
    /** It was reset: bytes in flight may be lost, and which ones is unknown. */
    RESET,
    /** No program listens on this port. */
    REFUSED,
    /** No response came in time, at opening or to something written. */
    TIMED_OUT
  }

  /**
   * The connection is open. Called on both sides, once, before anything else.
   *
   * @param connection this side of it
   */
  default void onOpen(SimulatedConnection connection) {}

  /**
   * Bytes have arrived, in the order they were written, cut anywhere.
   *
   * @param connection this side of it
   * @param bytes at least one byte; the array belongs to the receiver from now on
   */
  void onBytes(SimulatedConnection connection, byte[] bytes);

  /**
   * The writer may continue: few enough bytes are {@linkplain SimulatedConnection#unsent unsent}.
   * Called each time that {@link SimulatedConnection#isWritable} becomes true again.
   *
   * @param connection this side of it
   */
  default void onWritable(SimulatedConnection connection) {}

  /**
   * The connection has ended without this side closing it. Called at most once, nothing follows.
   *
   * @param connection this side of it
   * @param end why
   */
  default void onEnd(SimulatedConnection connection, End end) {}
}
