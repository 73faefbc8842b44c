package io.ashlar.loadbalancer.proxy.route;

import io.ashlar.loadbalancer.proxy.message.HeadParser;
import io.ashlar.loadbalancer.proxy.message.HeaderName;
import io.ashlar.loadbalancer.proxy.message.Headers;
import io.ashlar.loadbalancer.proxy.message.Sender;
import java.net.InetAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The proxies in front of this one, for example to terminate TLS. Only they know the client, so
 * their {@code X-Forwarded} headers are trusted. Immutable.
 *
 * @param ranges their addresses
 */
public record TrustedProxies(List<AddressRange> ranges) {

  /**
   * Returns the origin of a request.
   *
   * @param peer the sender as this proxy sees it
   */
  public Sender sender(Headers headers, Sender peer) {
    if (!contains(peer.peer())) {
      return peer;
    }
    String scheme = first(headers.get(HeaderName.X_FORWARDED_PROTO));
    String host = first(headers.get(HeaderName.X_FORWARDED_HOST));
    return new Sender(
        peer.peer(),
        client(headers.get(HeaderName.X_FORWARDED_FOR), peer.peer()),
        HeadParser.isToken(scheme) ? scheme : peer.scheme(),
        HeadParser.isAuthority(host) ? host : null,
        true);
  }

  public boolean contains(String peer) {
    InetAddress address = ranges.isEmpty() ? null : AddressRange.address(peer);
    return address != null && AddressRange.anyContains(ranges, address);
  }

  private static String first(@Nullable String list) {
    return list == null ? "" : list.split(",", 2)[0].strip();
  }

  /**
   * Returns the last address that does not belong to a trusted proxy. Addresses further to the left
   * are ignored, because the client could have forged them.
   */
  private String client(@Nullable String forwardedFor, String peer) {
    String client = peer;
    String[] addresses = forwardedFor == null ? new String[0] : forwardedFor.split(",", -1);
    for (int index = addresses.length - 1; index >= 0; index--) {
      InetAddress address = AddressRange.address(withoutPort(addresses[index].strip()));
      if (address == null) {
        return client;
      }
      client = address.getHostAddress();
      if (!AddressRange.anyContains(ranges, address)) {
        return client;
      }
    }
    return client;
  }

  /** Removes the port, which some load balancers append to the client's address. */
  private static String withoutPort(String address) {
    if (address.startsWith("[")) {
      return address.substring(1, Math.max(1, address.indexOf(']')));
    }
    int colon = address.indexOf(':');
    return colon >= 0 && colon == address.lastIndexOf(':') ? address.substring(0, colon) : address;
  }
}
