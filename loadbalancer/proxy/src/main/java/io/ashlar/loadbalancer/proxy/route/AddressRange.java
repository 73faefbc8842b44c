package io.ashlar.loadbalancer.proxy.route;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A range of IP addresses in CIDR notation.
 *
 * @param network one of the addresses
 * @param bits the length of the prefix
 */
public record AddressRange(InetAddress network, int bits) {

  /** Parses an address, or a range in the form {@code 10.0.0.0/8}. */
  public static AddressRange parse(String text) {
    int slash = text.indexOf('/');
    InetAddress network = address(slash < 0 ? text : text.substring(0, slash));
    if (network != null) {
      int maxBits = Byte.SIZE * network.getAddress().length;
      String bits = slash < 0 ? String.valueOf(maxBits) : text.substring(slash + 1);
      if (bits.matches("\\d{1,3}") && Integer.parseInt(bits) <= maxBits) {
        return new AddressRange(network, Integer.parseInt(bits));
      }
    }
    throw new IllegalArgumentException(
        "the value is not an IP address or a range such as 10.0.0.0/8");
  }

  /** Returns an IP address, or null if the string is not one. Host names are not resolved. */
  public static @Nullable InetAddress address(String text) {
    return NetUtil.createInetAddressFromIpAddressString(text);
  }

  static boolean anyContains(List<AddressRange> ranges, InetAddress address) {
    for (AddressRange range : ranges) {
      if (range.contains(address)) {
        return true;
      }
    }
    return false;
  }

  public boolean contains(InetAddress address) {
    byte[] networkBytes = network.getAddress();
    byte[] addressBytes = address.getAddress();
    int wholeBytes = bits / Byte.SIZE;
    int remainingBits = bits % Byte.SIZE;
    return networkBytes.length == addressBytes.length
        && Arrays.equals(networkBytes, 0, wholeBytes, addressBytes, 0, wholeBytes)
        && (remainingBits == 0
            || ((networkBytes[wholeBytes] ^ addressBytes[wholeBytes]) & 0xff)
                    >> (Byte.SIZE - remainingBits)
                == 0);
  }

  @Override
  public String toString() {
    return network.getHostAddress() + "/" + bits;
  }
}
