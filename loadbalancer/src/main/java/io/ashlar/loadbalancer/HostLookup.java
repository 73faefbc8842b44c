package io.ashlar.loadbalancer;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

/**
 * Uses all addresses of a host name as endpoints. The ids are the addresses, sorted, because name
 * servers return them in a different order each time.
 */
final class HostLookup implements Callable<List<Endpoint>> {
  /** Resolves names. */
  @FunctionalInterface
  interface Resolver {
    InetAddress[] addresses(String host) throws UnknownHostException;
  }

  private final String host;
  private final int port;
  private final Resolver resolver;

  HostLookup(String host, int port, Resolver resolver) {
    this.host = host;
    this.port = port;
    this.resolver = resolver;
  }

  @Override
  public List<Endpoint> call() throws UnknownHostException {
    List<Endpoint> endpoints = new ArrayList<>();
    for (InetAddress address : resolver.addresses(host)) {
      InetSocketAddress socket = new InetSocketAddress(address, port);
      endpoints.add(
          new Endpoint(address.getHostAddress() + ":" + port, socket, 1, "", 0, Map.of()));
    }
    endpoints.sort(Comparator.comparing(Endpoint::id));
    return endpoints.stream().distinct().toList(); // A hosts file can list an address twice.
  }
}
