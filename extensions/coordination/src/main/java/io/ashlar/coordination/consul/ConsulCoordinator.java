package io.ashlar.coordination.consul;

import io.ashlar.coordination.Coordinator;
import java.net.URI;

/**
 * Coordination on Consul 1.7 or newer. Needs Jackson 2 or 3.
 *
 * <p>Instances are ordinary services of the agent with a TTL check, so other clients and Consul's
 * DNS see them, and this client sees theirs. Use the agent on the same host, not a load balancer in
 * front of several: a registration belongs to one agent. Consul restricts the names in metadata to
 * letters, digits, {@code _} and {@code -}.
 *
 * <p>Locks have fencing tokens, and are granted in no particular order. Consul releases the lock of
 * a dead process after up to two and a half times the time to live.
 */
public final class ConsulCoordinator {
  private ConsulCoordinator() {}

  /**
   * {@return a coordinator with the default options} It sends no request yet.
   *
   * @param agent such as {@code http://localhost:8500}
   */
  public static Coordinator of(URI agent) {
    return builder(agent).build();
  }

  /**
   * {@return the builder of a coordinator}
   *
   * @param agent such as {@code http://localhost:8500}
   */
  public static ConsulCoordinatorBuilder builder(URI agent) {
    return new ConsulCoordinatorBuilder(agent);
  }
}
