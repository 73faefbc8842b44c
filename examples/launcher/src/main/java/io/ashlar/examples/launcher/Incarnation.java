package io.ashlar.examples.launcher;

import io.ashlar.testkit.process.ChildJvm;

/** One run of a node, from its start to its end. */
interface Incarnation {
  /**
   * Returns whether the node has finished its start.
   *
   * @throws RuntimeException if the start has failed
   */
  boolean isReady();

  boolean isAlive();

  /**
   * Returns the node's state. It asks the operating system, so it also notices a signal from a
   * shell.
   */
  State probe();

  /** Begins to end the node, as abruptly as possible. */
  void kill();

  /** Begins to end the node gracefully. */
  void terminate();

  /** Returns the node's process, or throws if the node runs in this JVM. */
  ChildJvm process();
}
