package io.ashlar.loadbalancer.proxy.message;

import io.netty.util.NetUtil;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * The origin of a request.
 *
 * @param peer the address that is connected to this proxy
 * @param client the address of the client, which may be connected to a trusted proxy in front
 * @param scheme the protocol of the client, {@code http} or {@code https}
 * @param host the host that the client has requested; null if it is the one in the request
 * @param isTrusted whether the peer is a trusted proxy
 */
public record Sender(
    String peer, String client, String scheme, @Nullable String host, boolean isTrusted) {
  /** Returns a client that is connected to this proxy. */
  public static Sender of(String address, boolean usesTls) {
    return new Sender(address, address, usesTls ? "https" : "http", null, false);
  }

  public boolean isSecure() {
    return scheme.equalsIgnoreCase("https");
  }

  /**
   * Returns the key for limits per client. For IPv6, this is the first half of the address, because
   * a client usually owns a whole /64 network.
   */
  public String limitKey() {
    byte[] address =
        client.indexOf(':') < 0 ? null : NetUtil.createByteArrayFromIpAddressString(client);
    return address == null ? client : HexFormat.of().formatHex(address, 0, address.length / 2);
  }
}
