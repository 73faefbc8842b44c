package io.ashlar.spring.rpc;

import io.ashlar.network.Tls;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;

/**
 * The properties of remote calls.
 *
 * @param server The server, which runs if there is an RpcService.
 * @param clients Clients by name.
 */
@ConfigurationProperties(prefix = "ashlar.rpc", ignoreUnknownFields = false)
record RpcProperties(@DefaultValue Server server, @DefaultValue Map<String, Client> clients) {
  /**
   * The properties of the server.
   *
   * @param enabled Whether the server listens.
   * @param port Port, or 0 for a free one, which is published as local.rpc.port. Default: 9090.
   * @param address Local address. Default: server.address, or else all if the port is set, and
   *     otherwise loopback.
   * @param drainTime Time that running calls get at a shutdown. Default: 10 seconds.
   * @param maxCalls Maximum number of concurrent calls on a connection. Default: 1,000.
   * @param maxMessageSize Maximum size of a request. Default: 4 MB.
   * @param sslBundle Name of the bundle below spring.ssl.bundle with the server's certificate.
   * @param clientAuth Whether clients need a certificate that the bundle trusts. Default: required
   *     if the bundle has a truststore, and otherwise none.
   */
  record Server(
      @DefaultValue("true") boolean enabled,
      @Nullable Integer port,
      @Nullable InetAddress address,
      @Nullable Duration drainTime,
      @Nullable Integer maxCalls,
      @Nullable DataSize maxMessageSize,
      @Nullable String sslBundle,
      Tls.@Nullable ClientAuth clientAuth) {}

  /**
   * The properties of one client.
   *
   * @param services Interfaces that can be injected. The name of the client is their qualifier.
   * @param addresses Servers, each as host:port. Default: those in the registry under the name of
   *     the client.
   * @param dns A host:port whose addresses are the servers. It is resolved every ten seconds.
   * @param policy Name of the balancing policy.
   * @param timeout Time for a call, unless the caller's deadline is shorter. Default: 10 seconds.
   * @param maxAttempts Number of attempts at calls that are safe to retry.
   * @param maxMessageSize Maximum size of a response. Default: 4 MB.
   * @param failFast Whether a call fails while no server is reachable, instead of waiting for one.
   * @param sslBundle Name of the bundle below spring.ssl.bundle with the trusted certificates.
   */
  record Client(
      @DefaultValue List<Class<?>> services,
      @DefaultValue List<String> addresses,
      @Nullable String dns,
      @Nullable String policy,
      @Nullable Duration timeout,
      @Nullable Integer maxAttempts,
      @Nullable DataSize maxMessageSize,
      boolean failFast,
      @Nullable String sslBundle) {}
}
