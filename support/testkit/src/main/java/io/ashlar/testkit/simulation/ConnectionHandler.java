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
    /** The connection attempt or a write timed out. */
    TIMED_OUT
  }

  /**
   * Called once on each side when the connection opens, before any bytes arrive.
   *
   * @param connection the local side of the connection
   */
  default void onOpen(SimulatedConnection connection) {}

  /**
   * Called when bytes arrive. Bytes arrive in order, but the boundaries between writes are not
   * preserved.
   *
   * @param connection the local side of the connection
   * @param bytes at least one byte; the array belongs to the receiver from now on
   */
  void onBytes(SimulatedConnection connection, byte[] bytes);

  /**
   * The writer may continue: few enough bytes are {@linkplain SimulatedConnection#unsent unsent}.
   * Called each time that {@link SimulatedConnection#isWritable} becomes true again.
   *
   * @param connection the local side of the connection
   */
  default void onWritable(SimulatedConnection connection) {}

  /**
   * Called when the connection ends, unless this side closed it. No other callback follows.
   *
   * @param connection the local side of the connection
   * @param end the reason
   */
  default void onEnd(SimulatedConnection connection, End end) {}
}
