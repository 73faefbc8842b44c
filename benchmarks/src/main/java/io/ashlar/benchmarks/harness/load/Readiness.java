package io.ashlar.benchmarks.harness.load;

import java.io.IOException;
import java.net.InetSocketAddress;

/**
 * The conformance check of a server: one request, to which every subject of the case must give the
 * same response. It fails with an exception until the server has started.
 */
@FunctionalInterface
public interface Readiness {

  /**
   * Sends one request, with a time limit.
   *
   * @return what is wrong with the response; empty if it is correct
   * @throws IOException if there is no response because the server is not ready yet
   */
  String check(InetSocketAddress server) throws IOException;
}
