package io.ashlar.loadbalancer.proxy.cluster;

import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.EndpointSource;
import io.ashlar.loadbalancer.proxy.route.AddressRange;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Turns the declared endpoints of a cluster into endpoints with IP addresses. A name stands for all
 * its addresses and is resolved repeatedly. While it cannot be resolved, its last addresses stay in
 * use. Thread-safe.
 */
final class Discovery {
  private final ScheduledExecutorService scheduler;
  private final Consumer<List<Endpoint>> listener;

  /** Serializes calls of {@link #declare}. It is held while a new name is first looked up. */
  private final ReentrantLock declareLock = new ReentrantLock();

  // Guarded by the lock above.
  private final Map<String, EndpointSource.Subscription> lookups = new HashMap<>();
  private Duration interval = Duration.ZERO;

  // Guarded by this object.
  private final Map<String, List<Endpoint>> resolved = new HashMap<>();
  private List<Endpoint> declared = List.of();

  Discovery(ScheduledExecutorService scheduler, Consumer<List<Endpoint>> listener) {
    this.scheduler = scheduler;
    this.listener = listener;
  }

  /** Replaces the declared endpoints. Blocks until each new name has been looked up once. */
  void declare(List<Endpoint> endpoints, Duration newInterval) {
    declareLock.lock();
    try {
      Set<String> names = new HashSet<>();
      endpoints.stream()
          .filter(endpoint -> ipLiteral(endpoint) == null)
          .forEach(endpoint -> names.add(endpoint.address().getHostString()));
      for (String name : List.copyOf(lookups.keySet())) {
        if (!names.contains(name) || !interval.equals(newInterval)) {
          Objects.requireNonNull(lookups.remove(name)).close();
        }
      }
      interval = newInterval;
      for (String name : names) {
        lookups.computeIfAbsent(
            name,
            any ->
                EndpointSource.dns(name, 0, newInterval, scheduler)
                    .subscribe(found -> onResolved(name, found)));
      }
      synchronized (this) {
        declared = endpoints;
        resolved.keySet().retainAll(names);
        publish();
      }
    } finally {
      declareLock.unlock();
    }
  }

  /** Returns the endpoint's IP address, or null if it has a name that must be resolved. */
  private static @Nullable InetAddress ipLiteral(Endpoint endpoint) {
    InetSocketAddress address = endpoint.address();
    return address.isUnresolved()
        ? AddressRange.address(address.getHostString())
        : address.getAddress();
  }

  synchronized void onResolved(String name, List<Endpoint> found) {
    if (!found.isEmpty()) {
      resolved.put(name, found);
      publish();
    }
  }

  private void publish() {
    Map<String, Endpoint> endpoints = new LinkedHashMap<>();
    for (Endpoint endpoint : declared) {
      InetAddress literal = ipLiteral(endpoint);
      if (literal != null) {
        endpoints.put(endpoint.id(), withAddress(endpoint, endpoint.id(), literal));
      } else {
        for (Endpoint found :
            resolved.getOrDefault(endpoint.address().getHostString(), List.of())) {
          InetAddress address = found.address().getAddress();
          String id = endpoint.id() + "/" + address.getHostAddress();
          endpoints.put(id, withAddress(endpoint, id, address));
        }
      }
    }
    listener.accept(List.copyOf(endpoints.values()));
  }

  /**
   * Returns a copy of a declared endpoint with a resolved address. A backup is marked in the
   * metadata instead of by its priority, because the balancer would send a share of the requests to
   * a lower priority as soon as a few regular servers fail.
   */
  private static Endpoint withAddress(Endpoint declared, String id, InetAddress address) {
    return new Endpoint(
        id,
        new InetSocketAddress(address, declared.address().getPort()),
        declared.weight(),
        declared.zone(),
        0,
        declared.priority() > 0 ? Map.of(Cluster.BACKUP, "true") : Map.of());
  }

  /** Returns the declared endpoints whose names have never been resolved. */
  synchronized List<Endpoint> unresolved() {
    return declared.stream()
        .filter(endpoint ->
            ipLiteral(endpoint) == null
                && !resolved.containsKey(endpoint.address().getHostString()))
        .toList();
  }
}
