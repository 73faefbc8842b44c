package io.ashlar.examples.tuning;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;

/** A closed loop: each connection sends its next request when it has the last response. */
interface Load {
  /**
   * Requests the pages of random customers, and throws if a request fails. The last requests may
   * still be running when this method returns.
   *
   * @return the p99 latency of the requests that have completed, in milliseconds
   */
  double run(URI service, int customers, int connections, Duration time) throws IOException;
}
