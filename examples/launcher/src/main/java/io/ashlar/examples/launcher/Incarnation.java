package io.ashlar.examples.launcher;

/** One run of a node, from its start to its end. */
interface Incarnation {
  /**
   * Returns whether the node has finished its start.
   *
   * @throws IllegalStateException if the start has failed
   */
  boolean isReady();

  boolean isAlive();

  /** Begins to end the node, as abruptly as possible. */
  void kill();

  /** Sends a signal, such as {@code STOP}. */
  void signal(String name);
}
