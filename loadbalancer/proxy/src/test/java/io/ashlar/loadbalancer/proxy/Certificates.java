package io.ashlar.loadbalancer.proxy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;

/** An authority that issues certificates as PEM files. */
final class Certificates {
  private final Path folder;
  private final X509Bundle authority;
  private X509Bundle latest;

  Certificates(Path folder) throws Exception {
    this.folder = folder;
    authority =
        new CertificateBuilder()
            .ecp256()
            .subject("CN=authority")
            .setIsCertificateAuthority(true)
            .buildSelfSigned();
    Files.writeString(folder.resolve("ca.crt"), authority.getRootCertificatePEM());
  }

  /**
   * Writes {@code NAME.crt} and {@code NAME.key}, and returns them as an item of a configuration.
   */
  String issue(String name, String subject, String... hosts) throws Exception {
    CertificateBuilder builder = new CertificateBuilder().ecp256().subject("CN=" + subject);
    // Encoded by hand, because the builder cannot express a wildcard.
    String names =
        Stream.of(hosts)
            .map(host -> "\u0082" + (char) host.length() + host)
            .collect(Collectors.joining());
    builder.addExtensionOctetString(
        "2.5.29.17", false, ("0" + (char) names.length() + names).getBytes(ISO_8859_1));
    X509Bundle bundle = builder.buildIssuedBy(authority);
    latest = bundle;
    return "{certificate: '%s', key: '%s'}"
        .formatted(
            Files.writeString(folder.resolve(name + ".crt"), bundle.getCertificatePathPEM()),
            Files.writeString(folder.resolve(name + ".key"), bundle.getPrivateKeyPEM()));
  }

  /** Connects without checking the name, so that tests can see the default certificate. */
  SSLSocket connect(InetSocketAddress address, String host, String protocol) throws Exception {
    return connect(address, host, protocol, parameters -> {});
  }

  SSLSocket connect(
      InetSocketAddress address, String host, String protocol, Consumer<SSLParameters> options)
      throws Exception {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, new TrustManager[] {authority.toTrustManager()}, null);
    SSLSocket socket =
        (SSLSocket)
            context.getSocketFactory().createSocket(address.getAddress(), address.getPort());
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setServerNames(List.of(new SNIHostName(host)));
    parameters.setApplicationProtocols(new String[] {protocol});
    options.accept(parameters);
    socket.setSSLParameters(parameters);
    socket.setSoTimeout(30_000);
    socket.startHandshake();
    return socket;
  }

  /** Adds TLS with the latest certificate. Closing the result leaves the TCP connection open. */
  SSLSocket layerOver(Socket socket) throws Exception {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(
        latest.toKeyManagerFactory().getKeyManagers(),
        new TrustManager[] {authority.toTrustManager()},
        null);
    return (SSLSocket)
        context.getSocketFactory().createSocket(socket, "a.example", socket.getPort(), false);
  }

  String subject(InetSocketAddress address, String host) throws Exception {
    try (SSLSocket socket = connect(address, host, "http/1.1")) {
      return socket.getSession().getPeerPrincipal().getName();
    }
  }
}
