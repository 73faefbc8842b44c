package io.ashlar.network;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the TLS handlers of new connections, from certificates that may be replaced. */
final class TlsHandlers {
  private static final Logger LOG = LoggerFactory.getLogger(TlsHandlers.class);
  private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final String[] PROTOCOLS = {"TLSv1.3", "TLSv1.2"};

  private final Tls options;

  /** The times and sizes of the files in use; guarded by this object, as the contexts are. */
  private List<Object> versions;

  private long lastCheck = System.nanoTime();
  private SslContext client;
  private @Nullable SslContext server;

  TlsHandlers(Tls options) {
    this.options = options;
    try {
      versions = versions();
      client = clientContext();
      server = serverContext();
    } catch (IOException | IllegalArgumentException e) {
      throw new UncheckedIOException(new IOException("cannot use " + options + ": " + e, e));
    }
  }

  SslHandler forClient(ByteBufAllocator allocator, InetSocketAddress address) {
    SslContext context;
    synchronized (this) {
      refresh();
      context = client;
    }
    SSLEngine engine = context.newEngine(allocator, address.getHostString(), address.getPort());
    // Netty 4.1 does not verify host names by default.
    SSLParameters parameters = engine.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    engine.setSSLParameters(parameters);
    return new SslHandler(engine);
  }

  SslHandler forServer(ByteBufAllocator allocator) {
    SslContext context;
    synchronized (this) {
      refresh();
      context = requireIdentity();
    }
    return context.newHandler(allocator);
  }

  /** Checks that this side can be a server. */
  synchronized SslContext requireIdentity() {
    if (server == null) {
      throw new IllegalStateException("a server needs a certificate: Tls.ofIdentity");
    }
    return server;
  }

  /** Keeps the old certificates while the new ones are incomplete or invalid. */
  private void refresh() {
    long now = System.nanoTime();
    if (now - lastCheck < CHECK_NANOS) {
      return;
    }
    lastCheck = now;
    try {
      List<Object> current = versions();
      if (!current.equals(versions)) {
        SslContext newClient = clientContext();
        server = serverContext();
        client = newClient;
        versions = current;
        LOG.info("uses new certificates: {}", options);
      }
    } catch (IOException | IllegalArgumentException e) {
      LOG.warn("keeps its certificates, because the new ones cannot be used: {}", options, e);
    }
  }

  private List<Object> versions() throws IOException {
    List<Object> found = new ArrayList<>();
    for (Path file :
        new @Nullable Path[] {options.certificates(), options.privateKey(), options.trusted()}) {
      if (file != null) {
        found.add(Files.getLastModifiedTime(file));
        found.add(Files.size(file));
      }
    }
    return found;
  }

  private SslContext clientContext() throws IOException {
    SslContextBuilder builder = SslContextBuilder.forClient();
    File certificates = file(options.certificates());
    File key = file(options.privateKey());
    if (certificates != null && key != null) {
      builder.keyManager(certificates, key);
    }
    return build(builder);
  }

  private @Nullable SslContext serverContext() throws IOException {
    File certificates = file(options.certificates());
    File key = file(options.privateKey());
    return certificates == null || key == null
        ? null
        : build(
            SslContextBuilder.forServer(certificates, key)
                .clientAuth(options.mutual() ? ClientAuth.REQUIRE : ClientAuth.NONE));
  }

  private SslContext build(SslContextBuilder builder) throws IOException {
    File trusted = file(options.trusted());
    if (trusted != null) {
      builder.trustManager(trusted);
    }
    return builder.sslProvider(SslProvider.JDK).protocols(PROTOCOLS).build();
  }

  private static @Nullable File file(@Nullable Path path) {
    return path == null ? null : path.toFile();
  }
}
