package io.ashlar.spring.rpc;

import io.ashlar.loadbalancer.policy.PolicyFactory;
import io.ashlar.resilience.retry.Retry;
import io.ashlar.rpc.RpcClient;
import io.ashlar.rpc.RpcClientBuilder;
import io.ashlar.spring.HealthCheck;
import io.ashlar.spring.config.Endpoints;
import io.ashlar.spring.config.KeylessPolicies;
import io.ashlar.spring.config.Section;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The clients that {@code ashlar.rpc.clients} configures. Thread-safe. */
public final class RpcClients implements HealthCheck, AutoCloseable {
  private final Map<String, RpcClient> clients = new TreeMap<>();
  private final Bundles bundles;
  private final Endpoints endpoints;

  RpcClients(
      RpcProperties properties,
      List<RpcCustomizer> customizers,
      Bundles bundles,
      Endpoints endpoints) {
    this.endpoints = endpoints;
    this.bundles = bundles;
    try {
      properties
          .clients()
          .forEach((name, client) -> clients.put(name, build(name, client, customizers)));
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  private RpcClient build(
      String name, RpcProperties.Client client, List<RpcCustomizer> customizers) {
    Section section = new Section("ashlar.rpc.clients." + name);
    RpcClientBuilder builder =
        RpcClient.builder()
            .name(name)
            .source(endpoints.source(name, section, client.addresses(), client.dns()));
    section.set("timeout", client.timeout(), builder::timeout);
    section.set(
        "max-message-size",
        client.maxMessageSize(),
        size -> builder.maxMessageBytes(Math.toIntExact(size.toBytes())));
    section.set(
        "policy",
        client.policy(),
        policyName -> {
          PolicyFactory policy = KeylessPolicies.named(policyName);
          builder.balancing(balancer -> balancer.policy(policy));
        });
    section.set(
        "max-attempts",
        client.maxAttempts(),
        attempts -> {
          Retry.builder().maxAttempts(attempts); // Checks the value while its name is known.
          builder.retry(retry -> retry.maxAttempts(attempts));
        });
    section.set("ssl-bundle", client.sslBundle(), bundle -> builder.tls(bundles.tls(bundle)));
    if (client.failFast()) {
      builder.failFast();
    }
    customizers.forEach(customizer -> customizer.customize(name, builder));
    return section.build(builder::build);
  }

  /**
   * {@return the named client}
   *
   * @param name a name below {@code ashlar.rpc.clients}
   * @throws IllegalArgumentException if there is no such client
   */
  public RpcClient get(String name) {
    RpcClient client = clients.get(name);
    if (client == null) {
      throw new IllegalArgumentException(
          "ashlar.rpc.clients." + name + " is not configured; the clients are " + clients.keySet());
    }
    return client;
  }

  Collection<RpcClient> all() {
    return clients.values();
  }

  @Override
  public String name() {
    return "rpcClients";
  }

  @Override
  public Map<String, ?> healthDetails() {
    Map<String, List<String>> details = new TreeMap<>();
    clients.forEach((name, client) -> details.put(name, client.describe().lines().toList()));
    return details;
  }

  /** Closes the clients. */
  @Override
  public void close() {
    all().forEach(RpcClient::close);
    endpoints.close();
  }

  @Override
  public String toString() {
    return "RpcClients" + clients.keySet();
  }
}
