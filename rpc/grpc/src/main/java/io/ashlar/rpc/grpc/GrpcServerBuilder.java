package io.ashlar.rpc.grpc;

import io.ashlar.rpc.RpcServer;
import io.ashlar.rpc.server.Engines;
import io.ashlar.rpc.server.ServerEngine;
import io.grpc.InsecureServerCredentials;
import io.grpc.ServerCredentials;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Builds a {@link GrpcServer}. Limits, authentication and interceptors come from the RPC server.
 * Not thread-safe.
 */
public final class GrpcServerBuilder {
  private final RpcServer server;
  private InetSocketAddress address;

  /** The interface of {@link #port}; null for all, if neither server was given an address. */
  private @Nullable InetAddress host;

  private @Nullable ServerCredentials credentials;
  private boolean reflection;
  private boolean ignoresUnknownFields;

  GrpcServerBuilder(RpcServer server) {
    this.server = server;
    this.address = new InetSocketAddress(server.address().getAddress(), 0);
    this.host = Engines.of(server).settings().listenAddress() == null ? null : address.getAddress();
    this.reflection = Engines.of(server).settings().authenticator() == null;
  }

  /**
   * Listens on a port of all network interfaces, or of the RPC server's address if that was set.
   * Default: a free port, on the same network interfaces as the RPC server.
   *
   * @param port from 0 to 65,535
   * @return this builder
   */
  public GrpcServerBuilder port(int port) {
    return listenAddress(new InetSocketAddress(host, port));
  }

  /**
   * Sets the address and the port.
   *
   * @param address a local address
   * @return this builder
   */
  public GrpcServerBuilder listenAddress(InetSocketAddress address) {
    this.address = Objects.requireNonNull(address, "address");
    this.host = address.getAddress();
    return this;
  }

  /**
   * Sets the transport security of the gRPC port. This is required if the RPC server has TLS or its
   * own transport, so that the second port is never less protected by accident. Default: plaintext.
   *
   * @param credentials {@link io.grpc.TlsServerCredentials} or {@link InsecureServerCredentials}
   * @return this builder
   */
  public GrpcServerBuilder credentials(ServerCredentials credentials) {
    this.credentials = Objects.requireNonNull(credentials, "credentials");
    return this;
  }

  /**
   * Sets whether tools such as grpcurl can download the schema, for which they need no token. By
   * default, they can unless the RPC server has an authenticator.
   *
   * @param enabled whether to serve gRPC's reflection service
   * @return this builder
   */
  public GrpcServerBuilder reflection(boolean enabled) {
    this.reflection = enabled;
    return this;
  }

  /**
   * Accepts requests with unknown fields, so that clients can be upgraded before servers. By
   * default they are rejected, because a renamed list or map would otherwise arrive empty without
   * an error.
   *
   * @return this builder
   */
  public GrpcServerBuilder ignoreUnknownFields() {
    this.ignoresUnknownFields = true;
    return this;
  }

  /**
   * Builds a server, which accepts calls from now on.
   *
   * @return a new server
   * @throws IllegalArgumentException if Protobuf cannot express a method, for example because two
   *     names have the same number
   * @throws IllegalStateException if the RPC server is closed, or {@link #credentials} are required
   * @throws java.io.UncheckedIOException if the address cannot be used
   */
  public GrpcServer build() {
    ServerEngine engine = Engines.of(server);
    if (engine.isClosed()) {
      throw new IllegalStateException(server + " is closed");
    }
    if (credentials == null
        && (engine.settings().tls() != null || engine.settings().transport() != null)) {
      throw new IllegalStateException(
          "the RPC server has TLS or its own transport, so set the credentials of the gRPC port too");
    }
    return new GrpcServer(
        engine,
        new GrpcServices(engine, reflection, ignoresUnknownFields),
        address,
        Objects.requireNonNullElseGet(credentials, InsecureServerCredentials::create));
  }
}
