package io.ashlar.benchmarks.harness.load.generator;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;

/**
 * The client for one protocol: a number of lines to one server, each with at most one request in
 * flight. It is created by class name, with its public constructor without parameters.
 *
 * <p>One thread makes all calls. If the client's library uses other threads, {@link #poll} passes
 * their responses on.
 */
public interface LoadClient extends Closeable {

  /** Receives the responses. */
  @FunctionalInterface
  interface Listener {

    /**
     * Called when the request on a line has ended.
     *
     * @param ok whether the response was correct
     */
    void completed(int line, boolean ok);
  }

  /**
   * Opens all lines.
   *
   * @param lines number of lines, which are numbered from 0
   * @throws IOException if one cannot be opened
   */
  void open(InetSocketAddress server, int lines) throws IOException;

  /** Sends a request on a line that has none in flight. Does not block. */
  void send(int line) throws IOException;

  /**
   * Drops the request in flight on a line, if there is one. A late response is not reported, and
   * the line can be used again.
   */
  void abandon(int line) throws IOException;

  /**
   * Reports the responses that have arrived. If there is none, waits for the first.
   *
   * @param waitMillis longest time to wait; 0 means not to wait
   * @throws IOException if a line broke and cannot be opened again
   */
  void poll(long waitMillis, Listener listener) throws IOException;
}
