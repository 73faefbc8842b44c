package io.ashlar.coordination;

import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.EndpointSource;
import java.util.List;

/**
 * Lets servers register their addresses under a service name, and lets clients discover them.
 * Thread-safe.
 */
public interface ServiceRegistry {
  /**
   * Registers a healthy instance, and keeps it registered until the result is closed. If the
   * backend is unreachable, this method logs a warning and returns; the registration then follows
   * in the background. The instance also registers again automatically after a lost lease or a
   * restart of the backend.
   *
   * @param service letters, digits and {@code . _ -}
   * @param instance its id is unique within the service. A later registration of the same id
   *     replaces an earlier one, as after a restart
   * @return the registration, which must be closed before the server stops
   * @throws IllegalArgumentException if clients cannot connect to such an address, or the backend
   *     rejects the metadata
   */
  Registration register(String service, Endpoint instance);

  /**
   * Returns the healthy instances of a service and their changes. Subscribing waits up to five
   * seconds for the first list, and starts with an empty one otherwise.
   *
   * <p>An instance that leaves or reports that it is unhealthy is removed immediately. An instance
   * whose lease expires is removed unless no instance would remain. While the backend is
   * unreachable, the last list stays. Afterwards, missing instances get ten seconds to register
   * again.
   *
   * @param service the name of the service
   * @return a source for a load balancer, an rpc client or the proxy
   */
  EndpointSource source(String service);

  /**
   * {@return the healthy instances that the backend has now, sorted by id}
   *
   * @param service the name of the service
   * @throws BackendUnavailableException if the backend cannot be reached
   */
  List<Endpoint> lookup(String service);
}
