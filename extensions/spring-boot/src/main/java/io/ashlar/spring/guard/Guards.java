package io.ashlar.spring.guard;

import io.ashlar.resilience.Call;
import io.ashlar.resilience.Guard;
import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.spring.HealthCheck;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;

/**
 * The guards that {@code ashlar.guards} configures, for code that makes calls without the
 * annotation. Like a guarded method, a call is not retried if its writes could be applied twice;
 * see {@link #idempotent()}. Thread-safe.
 */
public final class Guards implements HealthCheck {
  private final Map<String, NamedGuard> guards;

  private final boolean isDisabled;
  private final boolean hasTransactionManager;
  private final boolean hasReactiveManager;

  /** Creates a view that ignores transactions. */
  private Guards(Guards original) {
    guards = original.guards;
    isDisabled = original.isDisabled;
    hasTransactionManager = false;
    hasReactiveManager = false;
  }

  Guards(Map<String, GuardProperties> properties, boolean isDisabled, ListableBeanFactory beans) {
    this.isDisabled = isDisabled;
    guards = new TreeMap<>();
    hasTransactionManager = CommitOnce.hasManager(beans);
    hasReactiveManager = CommitOnce.hasReactiveManager(beans);

    properties.forEach((name, own) -> guards.put(name, new NamedGuard(name, own)));
  }

  /**
   * {@return the named guard}
   *
   * @param name a name below {@code ashlar.guards}
   * @throws IllegalArgumentException if there is no such guard, or its rate limit needs a key
   */
  public Guard get(String name) {
    return isDisabled ? Guard.none() : pipelineOf(withoutKey(name));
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
    return guard.keyedLimiter.forKey(key).around(pipelineOf(guard));
  }

  /**
   * {@return the same guards, for calls that are harmless to repeat} Like
   * {@code @Guarded(idempotent = true)}, they retry a call regardless of transactions. In an
   * application with a transaction manager, a guard with a retry supports {@link Guard#callAsync}
   * only through this view.
   */
  public Guards idempotent() {
    return new Guards(this);
  }

  /** Rejects a retry around transactions that {@link CommitOnce} would not notice. */
  void requireObservableCommits(boolean isAsynchronous) {
    if (hasReactiveManager || (isAsynchronous && hasTransactionManager)) {
      throw unobservableCommits();
    }
  }

  private static IllegalArgumentException unobservableCommits() {
    return new IllegalArgumentException(
        "a retry could repeat a commit, because a guard observes neither a reactive transaction nor one behind a future, a Mono or a Flux. Use a guard without retries; if repeating the call is harmless, set idempotent = true in its @Guarded, or use Guards.idempotent()");
  }

  private Guard pipelineOf(NamedGuard guard) {
    if (guard.retry == null || !hasTransactionManager) {
      return guard.pipeline;
    }
    requireObservableCommits(false);
    String description = "A call of " + guard.section.prefix();
    return new Guard() {
      @Override
      @SuppressWarnings({"unchecked", "NullAway"}) // the result is the call's, and may be null
      public <T extends @Nullable Object, X extends Exception> T call(Call<T, X> call) throws X {
        CommitOnce once = new CommitOnce();
        return guard.pipeline.<T, X>call(() -> (T) once.<X>proceed(description, call::call));
      }

      @Override
      public <T extends @Nullable Object> CompletableFuture<T> callAsync(
          Call<? extends CompletionStage<T>, ?> call) {
        return CompletableFuture.failedFuture(unobservableCommits());
      }
    };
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
