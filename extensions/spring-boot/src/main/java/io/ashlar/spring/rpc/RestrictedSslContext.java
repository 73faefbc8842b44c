package io.ashlar.spring.rpc;

import java.security.SecureRandom;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLContextSpi;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import org.springframework.boot.ssl.SslOptions;

/**
 * Limits the engines of an SSL bundle's context to the bundle's ciphers and protocols. Spring Boot
 * keeps those apart from the context. Rpc uses only engines, so sockets are not supported.
 */
final class RestrictedSslContext extends SSLContextSpi {
  private final SSLContext context;
  private final SslOptions options;

  private RestrictedSslContext(SSLContext context, SslOptions options) {
    this.context = context;
    this.options = options;
  }

  /** Throws an {@link IllegalArgumentException} if the JDK lacks a cipher or a protocol. */
  static SSLContext of(SSLContext context, SslOptions options) {
    RestrictedSslContext restricted = new RestrictedSslContext(context, options);
    restricted.engineCreateSSLEngine();
    return new SSLContext(restricted, context.getProvider(), context.getProtocol()) {};
  }

  private SSLEngine restrict(SSLEngine engine) {
    Optional.ofNullable(options.getCiphers()).ifPresent(engine::setEnabledCipherSuites);
    Optional.ofNullable(options.getEnabledProtocols()).ifPresent(engine::setEnabledProtocols);
    return engine;
  }

  @Override
  protected SSLEngine engineCreateSSLEngine() {
    return restrict(context.createSSLEngine());
  }

  @Override
  protected SSLEngine engineCreateSSLEngine(String host, int port) {
    return restrict(context.createSSLEngine(host, port));
  }

  @Override
  protected SSLSessionContext engineGetServerSessionContext() {
    return context.getServerSessionContext();
  }

  @Override
  protected SSLSessionContext engineGetClientSessionContext() {
    return context.getClientSessionContext();
  }

  @Override
  protected void engineInit(KeyManager[] keys, TrustManager[] trust, SecureRandom random) {
    throw new UnsupportedOperationException("the context is already initialized");
  }

  @Override
  protected SSLSocketFactory engineGetSocketFactory() {
    throw new UnsupportedOperationException("only engines are restricted");
  }

  @Override
  protected SSLServerSocketFactory engineGetServerSocketFactory() {
    throw new UnsupportedOperationException("only engines are restricted");
  }
}
