package io.ashlar.examples.tuning;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;

/** A closed loop: each connection sends its next request when it has the last response. */
interface Load {
  /** The successful requests of a run. */
  record Result(long requests, double seconds, double p99Millis) {
    double perSecond() {
      return requests / seconds;
    }
  }

  /** Requests the pages of random customers, and throws if a request fails. */
  Result run(URI service, int customers, int connections, Duration time) throws IOException;
}
