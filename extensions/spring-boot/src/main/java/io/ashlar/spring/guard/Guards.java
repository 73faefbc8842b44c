package io.ashlar.spring.guard;

import io.ashlar.resilience.Guard;
import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.spring.HealthCheck;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The guards that {@code ashlar.guards} configures, for code that makes calls without the
 * annotation. A call through a guard with a retry or a time limit must be idempotent. Thread-safe.
 */
public final class Guards implements HealthCheck {
  private final Map<String, NamedGuard> guards;

  private final boolean isDisabled;

  Guards(Map<String, GuardProperties> properties, boolean isDisabled) {
    this.isDisabled = isDisabled;
    guards = new TreeMap<>();

    properties.forEach((name, own) -> guards.put(name, new NamedGuard(name, own)));
  }

  /**
   * {@return the named guard}
   *
   * @param name a name below {@code ashlar.guards}
   * @throws IllegalArgumentException if there is no such guard, or its rate limit needs a key
   */
  public Guard get(String name) {
    return isDisabled ? Guard.none() : withoutKey(name).pipeline;
  }

  /**
   * {@return the named guard, with the rate limit of one key}
   *
   * @param name a name below {@code ashlar.guards}
   * @param key for example a user's id
   * @throws IllegalArgumentException if there is no such guard, or it has no rate limit per key
   */
  public Guard get(String name, String key) {
    if (isDisabled) {
      return Guard.none();
    }
    NamedGuard guard = named(name);
    if (guard.keyedLimiter == null) {
      throw new IllegalArgumentException(
          "a key needs " + guard.section.prefix() + ".rate-limit.per-key=true");
    }
    return guard.keyedLimiter.forKey(key).around(guard.pipeline);
  }

  /**
   * {@return the named guard without its retry, for calls that are not idempotent} It shares all
   * other parts with {@link #get(String)}.
   *
   * @param name a name below {@code ashlar.guards}
   * @throws IllegalArgumentException if there is no such guard, or its rate limit needs a key
   */
  public Guard withoutRetry(String name) {
    return isDisabled ? Guard.none() : withoutKey(name).withoutRetry;
  }

  /**
   * {@return the circuit breaker of a guard, for example to open it by hand}
   *
   * @param name a name below {@code ashlar.guards}
   * @throws IllegalArgumentException if there is no such guard
   */
  public Optional<CircuitBreaker> breaker(String name) {
    return Optional.ofNullable(named(name).breaker);
  }

  private NamedGuard withoutKey(String name) {
    NamedGuard guard = named(name);
    if (guard.keyedLimiter != null) {
      throw new IllegalArgumentException(
          guard.section.prefix() + ".rate-limit.per-key needs a key");
    }
    return guard;
  }

  NamedGuard named(String name) {
    NamedGuard guard = guards.get(name);
    if (guard == null) {
      throw new IllegalArgumentException(
          "ashlar.guards." + name + " is not configured; the guards are " + guards.keySet());
    }
    return guard;
  }

  Collection<NamedGuard> all() {
    return guards.values();
  }

  @Override
  public String name() {
    return "circuits";
  }

  @Override
  public Map<String, ?> healthDetails() {
    Map<String, String> states = new TreeMap<>();
    guards
        .keySet()
        .forEach(name -> breaker(name).ifPresent(b -> states.put(name, b.state().name())));
    return states;
  }

  @Override
  public String toString() {
    return "Guards" + guards.keySet();
  }
}
