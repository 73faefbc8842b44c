package io.ashlar.coordination.consul;

import io.ashlar.coordination.CoordinationOptions;
import io.ashlar.coordination.Coordinator;
import io.ashlar.coordination.engine.Scope;
import io.ashlar.coordination.engine.Services;
import java.net.URI;
import java.net.http.HttpClient;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Builds a coordinator on Consul. All options have defaults. Not thread-safe. */
public final class ConsulCoordinatorBuilder {
  private final URI agent;
  private CoordinationOptions options = CoordinationOptions.ofDefaults();
  private Supplier<String> token = () -> "";
  private @Nullable HttpClient client;

  ConsulCoordinatorBuilder(URI agent) {
    if (!String.valueOf(agent.getScheme()).matches("https?")
        || agent.getRawQuery() != null
        || agent.getUserInfo() != null
        || agent.getHost() == null) {
      throw new IllegalArgumentException(
          "the address of the agent must be like http://localhost:8500, without a user, a query or an underscore in its host");
    }
    this.agent = agent;
  }

  /**
   * Sets the options that all backends share.
   *
   * @param options the options
   * @return this builder
   */
  public ConsulCoordinatorBuilder options(CoordinationOptions options) {
    this.options = Objects.requireNonNull(options, "options");
    return this;
  }

  /**
   * Sets the ACL token. It needs write access to the keys below the prefix, to sessions and to the
   * registered services, and read access to all nodes and the other services. Without a token, a
   * lost permission looks like an empty service. Default: none.
   *
   * @param token is called for each request, so the token can be rotated
   * @return this builder
   */
  public ConsulCoordinatorBuilder token(Supplier<String> token) {
    this.token = Objects.requireNonNull(token, "token");
    return this;
  }

  /**
   * Sets the HTTP client, for example one with certificates. Default: a client of its own.
   *
   * @param client the client, which the coordinator does not close
   * @return this builder
   */
  public ConsulCoordinatorBuilder httpClient(HttpClient client) {
    this.client = Objects.requireNonNull(client, "client");
    return this;
  }

  /**
   * {@return a new coordinator, which must be closed} It sends no request yet.
   *
   * @throws IllegalStateException if Jackson is missing
   */
  public Coordinator build() {
    Json.requireJackson();
    HttpClient http =
        client != null
            ? client
            : HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    ConsulApi api = new ConsulApi(agent, http, token, options.timeout());
    Scope scope = new Scope(options, api.toString());
    KvStore store = new KvStore(api);
    Coordinator coordinator =
        new Services(scope, new SessionLocks(scope, api, store), store, new Catalog(api, options));
    if (client == null) {
      coordinator.onClose(http::shutdown);
    }
    return coordinator;
  }
}
