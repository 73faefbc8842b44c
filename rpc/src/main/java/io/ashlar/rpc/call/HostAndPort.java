package io.ashlar.rpc.call;

import java.net.InetSocketAddress;

/**
 * Addresses as people write them: {@code localhost:7000}, not {@code localhost/<unresolved>:7000}.
 */
public final class HostAndPort {
  private HostAndPort() {}

  public static String of(InetSocketAddress address) {
    boolean any = address.getAddress() != null && address.getAddress().isAnyLocalAddress();
    return (any ? "*" : address.getHostString()) + ":" + address.getPort();
  }
}
