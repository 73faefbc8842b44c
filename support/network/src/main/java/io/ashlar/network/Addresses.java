package io.ashlar.network;

import java.net.InetSocketAddress;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses and formats addresses of the form {@code host:port}. */
public final class Addresses {
  private static final int MAX_PORT = 65_535;
  private static final Pattern ADDRESS =
      Pattern.compile("(?:\\[([\\w:.%]{1,253})]|([\\w.-]{1,253})):([1-9]\\d{0,4})");

  private Addresses() {}

  /**
   * Parses an address without looking up its host.
   *
   * @param address for example {@code db-1:7000}, {@code 10.0.0.7:7000} or {@code [::1]:7000}
   * @return an unresolved address, whose host a transport looks up at each connect, through the
   *     JVM's DNS cache
   * @throws IllegalArgumentException if the string has another form, or the port is not from 1 to
   *     65,535
   */
  public static InetSocketAddress parse(String address) {
    Matcher parts = ADDRESS.matcher(address.strip());
    if (!parts.matches() || Integer.parseInt(parts.group(3)) > MAX_PORT) {
      throw new IllegalArgumentException(
          "address=" + address + ", must be host:port, for example 10.0.0.7:7000 or [::1]:7000");
    }
    String host = parts.group(1) != null ? parts.group(1) : parts.group(2);
    return InetSocketAddress.createUnresolved(host, Integer.parseInt(parts.group(3)));
  }

  /**
   * Formats an address without looking up its name.
   *
   * @param address resolved or not
   * @return {@code host:port}, with {@code *} as the host of a wildcard address
   */
  public static String format(InetSocketAddress address) {
    boolean any = address.getAddress() != null && address.getAddress().isAnyLocalAddress();
    String host = any ? "*" : address.getHostString();
    return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + address.getPort();
  }
}
