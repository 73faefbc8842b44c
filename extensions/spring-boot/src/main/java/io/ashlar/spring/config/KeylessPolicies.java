package io.ashlar.spring.config;

import io.ashlar.loadbalancer.LoadBalancer;
import io.ashlar.loadbalancer.LoadBalancerBuilder;
import io.ashlar.loadbalancer.policy.Policies;
import io.ashlar.loadbalancer.policy.PolicyFactory;
import java.util.Set;

/** Looks up balancing policies for calls that have no key, which is true of all in the starter. */
public final class KeylessPolicies {
  private static final Set<String> HASHING =
      Set.of("ring", "bounded-ring", "ketama", "maglev", "rendezvous");

  private KeylessPolicies() {}

  /**
   * {@return the policy with a name}
   *
   * @param name the value of a property
   * @throws IllegalArgumentException if there is no such policy, or it needs a key
   */
  public static PolicyFactory named(String name) {
    if (HASHING.contains(name)) {
      throw needsAKey(name);
    }
    return Policies.named(name);
  }

  /**
   * {@return a new balancer}
   *
   * @param builder a builder whose policy a customizer may have set
   * @throws IllegalArgumentException if the policy needs a key
   */
  public static LoadBalancer build(LoadBalancerBuilder builder) {
    LoadBalancer balancer = builder.build();
    if (balancer.hashesKeys()) {
      balancer.close();
      throw needsAKey(balancer.policy());
    }
    return balancer;
  }

  private static IllegalArgumentException needsAKey(String policy) {
    return new IllegalArgumentException(
        policy
            + " hashes a key, but these calls have none, so it would choose at random: use another policy, such as peak-ewma");
  }
}
