package io.ashlar.loadbalancer.proxy.route;

import java.net.InetAddress;
import java.util.List;

/**
 * The client addresses that may send requests.
 *
 * @param allowed empty for all addresses
 * @param denied takes precedence
 */
public record AddressFilter(List<AddressRange> allowed, List<AddressRange> denied) {
  public boolean accepts(String client) {
    if (allowed.isEmpty() && denied.isEmpty()) {
      return true;
    }
    InetAddress address = AddressRange.address(client);
    return address != null
        && !AddressRange.anyContains(denied, address)
        && (allowed.isEmpty() || AddressRange.anyContains(allowed, address));
  }
}
