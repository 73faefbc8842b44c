package io.ashlar.loadbalancer.policy;

import static java.util.Map.entry;

import io.ashlar.loadbalancer.hash.Ketama;
import io.ashlar.loadbalancer.hash.Murmur3;
import io.ashlar.loadbalancer.hash.Rendezvous;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * The built-in policies, by method and by name.
 *
 * <p>A policy's name is the hyphenated name of its factory method: {@link
 * #smoothWeightedRoundRobin()} is {@code smooth-weighted-round-robin}. {@link #named} serves
 * configuration files.
 *
 * <p>Priorities and zones need no policy of their own: the balancer offers a policy only the
 * endpoints that should serve. Except with hashing, an endpoint gets fewer calls during its slow
 * start.
 */
public final class Policies {

  private static final Map<String, Function<PolicyContext, BalancingPolicy>> BUILT_IN =
      Map.ofEntries(
          entry(
              "round-robin",
              context -> new RoundRobinPolicy(RoundRobinAlgorithm.ROUND_ROBIN, context)),
          entry(
              "smooth-weighted-round-robin",
              context -> new RoundRobinPolicy(RoundRobinAlgorithm.SMOOTH, context)),
          entry(
              "interleaved-weighted-round-robin",
              context -> new RoundRobinPolicy(RoundRobinAlgorithm.INTERLEAVED, context)),
          entry("random", RandomPolicy::new),
          entry("least-connections", LeastConnectionsPolicy::new),
          entry("least-response-time", LeastTimePolicy::new),
          entry("two-choices", context -> new TwoChoicesPolicy(CostFunction.IN_FLIGHT, context)),
          entry("peak-ewma", context -> new TwoChoicesPolicy(CostFunction.LATENCY, context)),
          entry("prequal", context -> new PrequalPolicy((endpoint, callback) -> {}, context)),
          entry("ring", context -> placement(PlacementFactories::ring, context)),
          entry("bounded-ring", BoundedRingPolicy::new),
          entry(
              "ketama",
              context -> new PlacementPolicy(PlacementFactories::ketama, Ketama::hash, context)),
          entry("maglev", context -> placement(PlacementFactories::maglev, context)),
          entry("rendezvous", context -> placement(Rendezvous::of, context)));

  private record Named(String name, Function<PolicyContext, BalancingPolicy> policy)
      implements PolicyFactory {
    @Override
    public BalancingPolicy create(PolicyContext context) {
      return policy.apply(context);
    }
  }

  private Policies() {}

  private static BalancingPolicy placement(PlacementPolicy.Tables tables, PolicyContext context) {
    return new PlacementPolicy(tables, Murmur3::hash64, context);
  }

  /**
   * Returns all names that {@link #named} knows.
   *
   * @return the built-in policies and those found by {@link ServiceLoader}, in alphabetical order
   */
  public static Set<String> names() {
    Set<String> names = new TreeSet<>(BUILT_IN.keySet());

    ServiceLoader.load(PolicyFactory.class).forEach(factory -> names.add(factory.name()));
    return names;
  }

  /**
   * Returns a policy by its name, for configuration files.
   *
   * @param name one of {@link #names()}
   * @return the policy with its default options
   * @throws IllegalArgumentException if there is no such policy
   */
  public static PolicyFactory named(String name) {

    Function<PolicyContext, BalancingPolicy> builtIn = BUILT_IN.get(name);
    if (builtIn != null) {
      return new Named(name, builtIn);
    }
    for (PolicyFactory factory : ServiceLoader.load(PolicyFactory.class)) {
      if (factory.name().equals(name)) {
        return factory;
      }
    }
    throw new IllegalArgumentException(
        "no policy named " + name + "; the available policies are " + names());
  }

  /**
   * Returns a round-robin policy that ignores the endpoints' relative weights.
   *
   * @return the policy
   */
  public static PolicyFactory roundRobin() {
    return named("round-robin");
  }

  /**
   * Returns nginx's weighted round-robin policy, which spreads each endpoint's calls evenly over
   * the cycle.
   *
   * @return the policy
   */
  public static PolicyFactory smoothWeightedRoundRobin() {
    return named("smooth-weighted-round-robin");
  }

  /**
   * Returns the weighted round-robin policy of the Linux Virtual Server.
   *
   * @return the policy
   */
  public static PolicyFactory interleavedWeightedRoundRobin() {
    return named("interleaved-weighted-round-robin");
  }

  /**
   * Returns a policy that picks endpoints at random, in proportion to their weights.
   *
   * @return the policy
   */
  public static PolicyFactory random() {
    return named("random");
  }

  /**
   * Returns a policy that picks the endpoint with the fewest in-flight calls relative to its
   * weight.
   *
   * @return the policy
   */
  public static PolicyFactory leastConnections() {
    return named("least-connections");
  }

  /**
   * Returns a policy that picks the endpoint with the lowest expected response time. It suits a
   * single balancer that sees all calls.
   *
   * @return the policy
   */
  public static PolicyFactory leastResponseTime() {
    return named("least-response-time");
  }

  /**
   * Returns the "power of two choices" policy, which samples two endpoints by weight and picks the
   * one with fewer in-flight calls.
   *
   * @return the policy
   */
  public static PolicyFactory twoChoices() {
    return named("two-choices");
  }

  /**
   * Returns the default policy, which samples two endpoints by weight and picks the one with the
   * lower expected response time. An endpoint that is lighter than another one gets at most about
   * twice its share, even if the others are slow or return errors.
   *
   * @return the policy
   */
  public static PolicyFactory peakEwma() {
    return named("peak-ewma");
  }

  /**
   * Returns a policy that probes the load of three endpoints per call, and uses the responses to
   * send later calls to the fastest endpoint that does not have too many calls in flight. The
   * policy named {@code prequal} has no probe and compares the balancer's own counts.
   *
   * @param probe asks an endpoint for its load; it must not block, and should not throw
   * @return the policy
   */
  public static PolicyFactory prequal(LoadProbe probe) {
    return new Named("prequal", context -> new PrequalPolicy(probe, context));
  }

  /**
   * Returns a consistent-hashing policy that sends each call to the owner of its key on a hash
   * ring. When an endpoint joins or leaves, only its own keys move.
   *
   * @return the policy
   */
  public static PolicyFactory ring() {
    return named("ring");
  }

  /**
   * Returns a policy like {@link #ring}, except that no endpoint has more than 1.25 times its share
   * of the running calls. The calls of a hot key spill over to other endpoints. Unless the key's
   * owner is idle, a pick adds up the running calls of all endpoints, so its cost grows with them.
   *
   * @return the policy
   */
  public static PolicyFactory boundedRing() {
    return named("bounded-ring");
  }

  /**
   * Returns a policy that maps keys to the same servers as memcached's Ketama clients. The id of an
   * endpoint must be the text that the other client hashes. For spymemcached, that is {@code
   * ip:port} if it was given an IP address, and {@code name/ip:port} if it was given a name.
   *
   * @return the policy
   */
  public static PolicyFactory ketama() {
    return named("ketama");
  }

  /**
   * Returns a policy that sends each call to the owner of its key in a Maglev table. Shares are
   * nearly equal for equal weights. When an endpoint joins or leaves, about half a percent of the
   * other keys move.
   *
   * @return the policy
   */
  public static PolicyFactory maglev() {
    return named("maglev");
  }

  /**
   * Returns a policy that maps keys to endpoints by rendezvous hashing. Shares follow the weights
   * exactly, but each lookup examines all endpoints, so it suits up to a few dozen.
   *
   * @return the policy
   */
  public static PolicyFactory rendezvous() {
    return named("rendezvous");
  }
}
