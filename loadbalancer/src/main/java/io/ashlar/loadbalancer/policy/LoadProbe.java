package io.ashlar.loadbalancer.policy;

import io.ashlar.loadbalancer.Endpoint;
import java.util.function.Consumer;

/**
 * Requests the load of a server. The server responds with the report of a {@link LoadMeter}, ahead
 * of any queued requests.
 */
@FunctionalInterface
public interface LoadProbe {

  /**
   * Sends a request and returns immediately. An exception is logged, and counts as no response.
   *
   * @param endpoint the server
   * @param callback receives the report in any thread; not called if there is no response
   */
  void send(Endpoint endpoint, Consumer<LoadReport> callback);
}
