package io.ashlar.examples.microblog.platform;

import io.ashlar.examples.launcher.Settings;
import io.ashlar.network.Cluster;
import io.ashlar.network.TcpTransport;
import io.ashlar.network.TcpTransportBuilder;
import io.ashlar.network.Tls;
import io.ashlar.network.TlsContext;
import io.ashlar.network.Transport;
import io.javalin.Javalin;
import java.nio.file.Path;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.SecureRequestCustomizer;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.ssl.SslContextFactory;

/**
 * The TLS settings of a process. If {@code TLS_DIRECTORY} is set, it contains {@code tls.crt},
 * {@code tls.key} and {@code ca.crt}, as a Kubernetes secret does. Otherwise all methods configure
 * plain TCP.
 */
public final class Certificates {
  private final String directory;

  /**
   * Reads {@code TLS_DIRECTORY}. The files are read when they are first used, and when they change.
   */
  public Certificates(Settings settings) {
    directory = settings.text("TLS_DIRECTORY", "");
  }

  private Optional<Tls> identity() {
    return directory.isEmpty()
        ? Optional.empty()
        : Optional.of(
            Tls.ofIdentity(Path.of(directory, "tls.crt"), Path.of(directory, "tls.key"))
                .withTrust(Path.of(directory, "ca.crt")));
  }

  /** {@return a new transport for peers or for rpc, with mutual TLS} */
  public Transport transport(String name) {
    TcpTransportBuilder builder = TcpTransport.builder().name(name);
    identity().ifPresent(builder::tls);
    return builder.build();
  }

  /** {@return a client's view of a cluster, with mutual TLS} */
  public Cluster secure(Cluster cluster) {
    return identity().map(cluster::withTls).orElse(cluster);
  }

  /** {@return the proxy's configuration, with the placeholders for TLS filled in} */
  public String fillIn(String yaml) {
    String own = "[{certificate: '%1$s/tls.crt', key: '%1$s/tls.key'}]".formatted(directory);
    return yaml.replace("$CERTIFICATES", directory.isEmpty() ? "none" : own)
        .replace("$TLS", directory.isEmpty() ? "false" : "{ca: '" + directory + "/ca.crt'}");
  }

  /**
   * Starts an HTTP server. It needs no client certificate, because the proxy and the probes have
   * none.
   */
  public void start(Javalin server, String host, int port) {
    identity()
        .map(TlsContext::of)
        .ifPresent(context -> {
          var jetty = server.jettyServer().server();
          ServerConnector connector = new ServerConnector(jetty, enginesOf(context));
          // The host header names the public site, and not this process.
          connector
              .getConnectionFactory(HttpConnectionFactory.class)
              .getHttpConfiguration()
              .getCustomizer(SecureRequestCustomizer.class)
              .setSniHostCheck(false);
          connector.setHost(host);
          connector.setPort(port);
          jetty.addConnector(connector);
        });
    server.start(host, port);
  }

  private static SslContextFactory.Server enginesOf(TlsContext context) {
    return new SslContextFactory.Server() {
      @Override
      public SSLEngine newSSLEngine(String clientHost, int clientPort) {
        return context.newServerEngine();
      }
    };
  }
}
