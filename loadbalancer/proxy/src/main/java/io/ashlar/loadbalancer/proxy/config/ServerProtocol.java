package io.ashlar.loadbalancer.proxy.config;

import io.ashlar.network.Tls;
import io.ashlar.network.TlsContext;
import java.nio.file.Path;
import javax.net.ssl.SNIHostName;
import org.jspecify.annotations.Nullable;

/**
 * How the proxy talks to the servers of a cluster.
 *
 * @param http2 whether it uses HTTP/2
 * @param tls null without TLS
 * @param serverName the name that certificates must have; null for the host of each endpoint
 */
public record ServerProtocol(boolean http2, @Nullable TlsContext tls, @Nullable String serverName) {
  public static ServerProtocol parse(ConfigSection cluster) {
    boolean http2 =
        cluster.parsed(
            "protocol",
            text -> {
              if (!text.equals("http1") && !text.equals("http2")) {
                throw new IllegalArgumentException(
                    "the value is not http1 or http2; to enable TLS, use the option tls");
              }
              return text.equals("http2");
            });
    ConfigSection tls = cluster.section("tls", null);
    if (tls == null) {
      return new ServerProtocol(http2, null, null);
    }
    Path authorities = tls.optional("ca", Values::readableFile);
    Tls options = authorities == null ? Tls.ofDefaults() : Tls.ofDefaults().withTrust(authorities);
    return new ServerProtocol(
        http2,
        tls.validated(() -> Values.tls(options)),
        tls.optional("serverName", name -> new SNIHostName(Values.authority(name)).getAsciiName()));
  }
}
