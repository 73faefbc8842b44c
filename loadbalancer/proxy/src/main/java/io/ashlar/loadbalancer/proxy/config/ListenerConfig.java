package io.ashlar.loadbalancer.proxy.config;

import io.ashlar.network.Tls;
import io.ashlar.network.TlsContext;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A port for clients.
 *
 * @param address its address
 * @param certificates empty without TLS
 * @param http2 whether HTTP/2 is offered
 * @param httpsPort the port to which requests are redirected; 0 for no redirect, or {@link
 *     #TLS_LISTENER}
 * @param proxyProtocol whether connections begin with a PROXY header
 */
public record ListenerConfig(
    InetSocketAddress address,
    List<TlsContext> certificates,
    boolean http2,
    int httpsPort,
    boolean proxyProtocol) {
  /** Stands for the port of the first listener with TLS. */
  public static final int TLS_LISTENER = -1;

  public static ListenerConfig parse(ConfigSection section) {
    ListenerConfig listener =
        new ListenerConfig(
            section.parsed("address", Values::localAddress),
            section.sections("certificates", null).stream()
                .map(ListenerConfig::certificate)
                .toList(),
            section.parsed("http2", Values::flag),
            section.parsed(
                "redirectToHttps",
                text ->
                    text.matches("\\d+")
                        ? Values.number(text, 1, 65_535)
                        : Values.flag(text) ? TLS_LISTENER : 0),
            section.parsed("proxyProtocol", Values::flag));
    if (listener.usesTls() && listener.httpsPort != 0) {
      throw section.error("redirectToHttps", "the listener uses TLS already");
    }
    Set<String> names = new HashSet<>();
    for (int index = 0; index < listener.certificates.size(); index++) {
      if (!names.addAll(listener.certificates.get(index).hostNames()) && index > 0) {
        throw section.error(
            "certificates[" + index + "]",
            "would never be used, because it has no DNS name that the earlier ones lack; keep one certificate for each name");
      }
    }
    return listener;
  }

  private static TlsContext certificate(ConfigSection section) {
    Path chain = section.parsed("certificate", Values::readableFile);
    Tls files = Tls.ofIdentity(chain, section.parsed("key", Values::readableFile));
    return section.validated(() -> Values.tls(files));
  }

  public boolean usesTls() {
    return !certificates.isEmpty();
  }

  /**
   * Returns the certificate for a name from SNI: an exact match, else a wildcard, else the first.
   */
  public TlsContext certificateFor(@Nullable String host) {
    if (host != null && certificates.size() > 1) {
      for (String name : List.of(host, "*" + host.substring(Math.max(0, host.indexOf('.'))))) {
        for (TlsContext certificate : certificates) {
          if (certificate.hostNames().contains(name)) {
            return certificate;
          }
        }
      }
    }
    return certificates.get(0);
  }
}
