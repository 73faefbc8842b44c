package io.ashlar.spring.coordination;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.core.env.Environment;

/**
 * The properties of the registry, the configuration, locks and ids.
 *
 * @param enabled Whether this part is active.
 * @param consul Consul as the backend. Default: the Raft group of ashlar.cluster.
 * @param raft An external Raft group to use as the backend.
 * @param prefix Prefix of all keys. Default: ashlar.
 * @param timeToLive Time for which leases outlive a dead process. Default: 10 seconds.
 * @param timeout Time to wait for a backend that does not respond. Default: 10 seconds.
 * @param registration The entries of this instance in the registry.
 * @param config The configuration that becomes a property source.
 */
@ConfigurationProperties(prefix = CoordinationProperties.PREFIX, ignoreUnknownFields = false)
record CoordinationProperties(
    @DefaultValue("true") boolean enabled,
    @Nullable Consul consul,
    @Nullable Raft raft,
    @Nullable String prefix,
    @Nullable Duration timeToLive,
    @Nullable Duration timeout,
    @DefaultValue Instance registration,
    @Nullable Config config) {
  static final String PREFIX = "ashlar.coordination";

  static CoordinationProperties of(Environment environment) {
    return Binder.get(environment).bindOrCreate(PREFIX, CoordinationProperties.class);
  }

  boolean hasOwnBackend() {
    return consul != null || raft != null;
  }

  /**
   * The properties of Consul.
   *
   * @param uri Address of the agent.
   * @param token ACL token.
   */
  record Consul(@DefaultValue("http://localhost:8500") URI uri, @DefaultValue("") String token) {}

  /**
   * The properties of a Raft group that serves clients.
   *
   * @param members Its members, each as name=host:port.
   * @param name Name of the group.
   */
  record Raft(@DefaultValue List<String> members, @DefaultValue("default") String name) {}

  /**
   * The properties of this instance in the registry.
   *
   * @param service Name under which the web server is registered. Default: it is not registered.
   * @param rpcService Name under which the rpc server is registered. Default: it is not registered.
   * @param host Host to which clients connect. Default: the server's listen address, or else the
   *     address of the local host name.
   * @param port Port to which clients of the web server connect. Default: the one it listens on.
   * @param weight Share of calls in relation to other instances.
   * @param zone Location, for zone-aware policies.
   * @param metadata Additional information for clients.
   */
  record Instance(
      @Nullable String service,
      @Nullable String rpcService,
      @Nullable String host,
      @Nullable Integer port,
      @DefaultValue("1") int weight,
      @DefaultValue("") String zone,
      @DefaultValue Map<String, String> metadata) {}

  /**
   * The properties of the configuration.
   *
   * @param name Its name in the backend.
   * @param localCopy File from which the application starts while the backend is down.
   */
  record Config(@Nullable String name, @Nullable String localCopy) {}
}
