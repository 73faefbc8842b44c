package io.ashlar.coordination.engine;

import io.ashlar.loadbalancer.Endpoint;
import java.util.List;

/** The backend of a service registry. Thread-safe. */
public interface Directory {
  /**
   * Returns the instances of a service, without those whose lease has expired. An instance that
   * leaves appears as unhealthy before it disappears, which distinguishes it from an expired one.
   */
  Feed<List<Instance>> watch(String service);

  /** Returns the entry of an instance, which is not written yet. */
  Presence presence(String service, Endpoint instance);

  /** An instance with its reported health. */
  record Instance(Endpoint endpoint, boolean isHealthy) {}

  /** The entry of an instance in this process. Used by one thread at a time. */
  interface Presence {
    /**
     * Writes or renews the entry. The first report replaces another registration of the same id.
     *
     * @return false if a later registration has replaced this one
     */
    boolean report(boolean isHealthy);

    /** Removes the entry, unless it was replaced. */
    void leave();
  }
}
