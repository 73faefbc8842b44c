package io.ashlar.examples.launcher;

/**
 * One server of an example. Its class has a constructor that takes {@link Settings}, and returns
 * when the server is ready.
 */
public interface Node extends AutoCloseable {
  /** Stops the server gracefully. */
  @Override
  void close();
}
