package io.ashlar.loadbalancer;

import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Objects;

/**
 * An instance of a service that serves calls.
 *
 * <p>The id identifies an endpoint. Its counts, its health and its place on a hash ring depend on
 * the id only, not on the order of the endpoints. If the address changes under the same id, the
 * balancer treats it as a new server and resets the counts.
 *
 * @param id unique among the endpoints of a balancer; not empty
 * @param address the address of the server; if it is unresolved, the caller resolves it
 * @param weight the share of calls in relation to the others, from 0 to {@value #MAX_WEIGHT}; with
 *     0 the endpoint gets no new calls
 * @param zone the location, for balancers that prefer their own zone; empty if it does not matter
 * @param priority 0 for endpoints that are used first; those with higher numbers take over when
 *     these fail
 * @param metadata further information from the source; copied
 */
public record Endpoint(
    String id,
    InetSocketAddress address,
    int weight,
    String zone,
    int priority,
    Map<String, String> metadata) {
  /** The highest weight. */
  public static final int MAX_WEIGHT = 65_535;

  /**
   * Checks the components.
   *
   * @throws IllegalArgumentException if one of them is out of range
   */
  public Endpoint {
    Objects.requireNonNull(address, "address");
    Objects.requireNonNull(zone, "zone");
    if (id.isEmpty()) {
      throw new IllegalArgumentException("an endpoint needs an id: address=" + address);
    }
    if (weight < 0 || weight > MAX_WEIGHT) {
      throw new IllegalArgumentException(
          "weight=" + weight + " of endpoint " + id + ", must be from 0 to " + MAX_WEIGHT);
    }
    if (priority < 0) {
      throw new IllegalArgumentException(
          "priority=" + priority + " of endpoint " + id + ", must not be negative");
    }
    metadata = Map.copyOf(metadata);
  }

  /**
   * Creates an endpoint of weight 1 and priority 0, without zone and metadata. The host name is not
   * resolved.
   *
   * @param id the id
   * @param host a host name or an IP address
   * @param port from 0 to 65,535
   * @return the endpoint
   */
  public static Endpoint of(String id, String host, int port) {
    return new Endpoint(id, InetSocketAddress.createUnresolved(host, port), 1, "", 0, Map.of());
  }

  /**
   * Returns the host to connect to, without a DNS lookup. If the address is resolved, this is its
   * IP address, because a name can have several addresses and the balancer has chosen one of them.
   * An IPv6 address is in brackets, so that the result suits a URL as well as a socket.
   *
   * @return a host name or an IP address
   */
  public String host() {
    String host =
        address.isUnresolved() ? address.getHostString() : address.getAddress().getHostAddress();
    return host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host;
  }

  /** {@return the port to connect to, from 0 to 65,535} */
  public int port() {
    return address.getPort();
  }

  /**
   * {@return a copy with another weight}
   *
   * @param weight from 0 to {@value #MAX_WEIGHT}
   */
  public Endpoint withWeight(int weight) {
    return new Endpoint(id, address, weight, zone, priority, metadata);
  }

  /**
   * {@return a copy with another zone}
   *
   * @param zone the zone
   */
  public Endpoint withZone(String zone) {
    return new Endpoint(id, address, weight, zone, priority, metadata);
  }

  /**
   * {@return a copy with another priority}
   *
   * @param priority 0 for endpoints that are used first
   */
  public Endpoint withPriority(int priority) {
    return new Endpoint(id, address, weight, zone, priority, metadata);
  }

  /**
   * {@return a copy with other metadata}
   *
   * @param metadata copied
   */
  public Endpoint withMetadata(Map<String, String> metadata) {
    return new Endpoint(id, address, weight, zone, priority, metadata);
  }
}
