package io.ashlar.spring.config;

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
    requireKeyless(name);
    return Policies.named(name);
  }

  /**
   * Rejects a hashing policy.
   *
   * @param name the name of a policy
   */
  public static void requireKeyless(String name) {
    if (HASHING.contains(name)) {
      throw new IllegalArgumentException(
          name
              + " hashes a key, but these calls have none, so it would choose at random: use another policy, such as peak-ewma");
    }
  }
}
