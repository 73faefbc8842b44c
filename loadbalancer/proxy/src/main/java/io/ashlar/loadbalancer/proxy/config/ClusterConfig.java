package io.ashlar.loadbalancer.proxy.config;

import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.EndpointSource;
import io.ashlar.loadbalancer.LoadBalancer;
import io.ashlar.loadbalancer.policy.Policies;
import io.ashlar.loadbalancer.policy.PolicyFactory;
import io.ashlar.loadbalancer.proxy.route.RequestKey;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The options of a cluster, named as in the file.
 *
 * @param endpoints with unresolved addresses; a priority above 0 marks a backup, and a weight of 0
 *     a drained server
 */
public record ClusterConfig(
    List<Endpoint> endpoints,
    @Nullable String source,
    Duration resolveInterval,
    ServerProtocol protocol,
    PolicyFactory policy,
    RequestKey key,
    @Nullable Cookie affinity,
    HealthConfig health,
    Duration slowStart,
    Duration connectTimeout,
    long responseTimeoutNanos,
    long poolTimeoutNanos,
    int poolSize,
    int maxRequests,
    int maxWaiting) {
  private static final int MAX_COUNT = 1_000_000;
  private static final Pattern HASHING_POLICY =
      Pattern.compile("\\b(ring|ketama|maglev|rendezvous|jump|anchor)\\b");

  /** The cookie for session affinity. */
  public record Cookie(String name, @Nullable String secret, @Nullable Duration maxAge) {
    @Override
    public String toString() {
      return name;
    }
  }

  public static ClusterConfig parse(String name, ConfigSection section) {
    List<Endpoint> endpoints = section.list("endpoints", ClusterConfig::endpoint);
    String source = section.optional("source", Values::token);
    if (endpoints.isEmpty() == (source == null)) {
      throw section.error("endpoints", "a cluster needs either endpoints or a source");
    }
    Set<String> ids = new HashSet<>();
    for (Endpoint endpoint : endpoints) {
      if (!ids.add(endpoint.id())) {
        throw section.error("endpoints", endpoint.id() + " is listed twice");
      }
    }
    ServerProtocol protocol = ServerProtocol.parse(section);
    if (protocol.tls() != null
        && protocol.serverName() == null
        && endpoints.stream().anyMatch(endpoint -> endpoint.id().contains("_"))) {
      throw section.error(
          "endpoints", "a name with an underscore cannot be verified; set tls.serverName");
    }
    PolicyFactory policy = section.parsed("policy", ClusterConfig::policy);
    RequestKey key = section.parsed("key", RequestKey::parse);
    boolean hasKey = key.source() != RequestKey.Source.NONE;
    boolean isHashingPolicy = HASHING_POLICY.matcher(policy.name()).find();
    if (isHashingPolicy && !hasKey) {
      throw section.error(
          "key", "the policy " + policy.name() + " needs a key: client, path or header NAME");
    }
    if (!isHashingPolicy && hasKey && Policies.names().contains(policy.name())) {
      throw section.error(
          "key",
          "the policy " + policy.name() + " ignores keys; use a hashing policy such as ring");
    }
    HealthConfig health = HealthConfig.parse(section);

    ConfigSection affinity = section.section("affinity", null);
    return new ClusterConfig(
        endpoints,
        source,
        section.parsed("resolveInterval", Values::positiveDuration),
        protocol,
        policy,
        key,
        affinity == null ? null : cookie(name, affinity),
        health,
        section.parsed("slowStart", Values::duration),
        section.parsed("connectTimeout", Values::positiveDuration),
        section.parsed("responseTimeout", Values::timeout),
        section.parsed("poolTimeout", Values::timeout),
        section.number("poolSize", 0, MAX_COUNT),
        section.number("maxRequests", 0, MAX_COUNT),
        section.number("maxWaiting", 0, MAX_COUNT));
  }

  /**
   * Returns the named policy. Builds a trial balancer with it, because some policies fail only when
   * a balancer instantiates them.
   */
  private static PolicyFactory policy(String name) {
    if (!Policies.names().contains(name)) {
      throw new IllegalArgumentException(
          "there is no such policy; the available policies are " + Policies.names());
    }
    PolicyFactory policy = Policies.named(name);
    try {
      LoadBalancer.builder()
          .source(EndpointSource.fixed(Endpoint.of("trial", "localhost", 1)))
          .policy(policy)
          .build()
          .close();
    } catch (RuntimeException e) {
      throw new IllegalArgumentException("the proxy cannot use " + name + ": " + e.getMessage(), e);
    }
    return policy;
  }

  private static Cookie cookie(String cluster, ConfigSection section) {
    String name = section.optional("cookie", Values::token);
    return new Cookie(
        name == null ? "ashlar-" + cluster : name,
        section.optional("secret", Values::secret),
        section.optional("maxAge", Values::positiveDuration));
  }

  /** Parses {@code host:port [weight=N] [backup] [drain]}. */
  private static Endpoint endpoint(String text) {
    String[] words = text.strip().split("\\s+", -1);
    Endpoint endpoint = new Endpoint(text, Values.address(words[0]), 1, "", 0, Map.of());
    if (endpoint.address().getPort() == 0) {
      throw new IllegalArgumentException("an endpoint needs a port above 0");
    }
    boolean isDrained = false;
    for (String word : List.of(words).subList(1, words.length)) {
      if (word.startsWith("weight=")) {
        endpoint =
            endpoint.withWeight(
                Values.number(word.substring("weight=".length()), 0, Endpoint.MAX_WEIGHT));
      } else if (word.equals("backup")) {
        endpoint = endpoint.withPriority(1);
      } else if (word.equals("drain")) {
        isDrained = true;
      } else {
        throw new IllegalArgumentException("only weight=N, backup or drain may follow the address");
      }
    }
    return new Endpoint(
        words[0],
        endpoint.address(),
        isDrained ? 0 : endpoint.weight(),
        "",
        endpoint.priority(),
        Map.of());
  }
}
