package io.ashlar.resilience.registry;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A collection of named guards. The first request for a name creates its guard, and later requests
 * get the same guard.
 *
 * <pre>{@code
 * Registry<CircuitBreaker> breakers =
 *     Registry.of(name -> CircuitBreaker.builder().name(name).failureRate(0.4).build());
 * breakers.define("payment", name -> CircuitBreaker.builder().name(name).probes(1).build());
 * int left = breakers.get("stock").call(() -> stock.query(item));
 * }</pre>
 *
 * <p>The function given to {@link #of} is the default; {@link #define} sets another one for a name.
 * To change existing guards, change them directly: {@code breakers.all().forEach(b ->
 * b.reconfigure(...))} keeps their counts.
 *
 * <p>Names should come from the program, not from its users, because guards are kept until {@link
 * #remove}.
 *
 * <p>Thread-safe. {@link #get} takes no lock if the guard exists. Otherwise one thread creates it
 * while others wait; the function must not use this registry.
 *
 * @param <T> the type of the guards
 */
public final class Registry<T> {
  private final Function<? super String, ? extends T> byDefault;
  private final Map<String, Function<? super String, ? extends T>> definitions =
      new ConcurrentHashMap<>();
  private final Map<String, T> made = new ConcurrentHashMap<>();
  private final List<Consumer<? super T>> listeners = new CopyOnWriteArrayList<>();

  /** Held while a guard is created or a listener is added, so that no listener misses a guard. */
  private final ReentrantLock lock = new ReentrantLock();

  private Registry(Function<? super String, ? extends T> byDefault) {
    this.byDefault = Objects.requireNonNull(byDefault, "byDefault");
  }

  /**
   * {@return an empty registry}
   *
   * @param byDefault creates the guard for a name without a definition
   * @param <T> the type of the guards
   */
  public static <T> Registry<T> of(Function<? super String, ? extends T> byDefault) {
    return new Registry<>(byDefault);
  }

  /**
   * Sets how the guard for a name is created. Existing guards do not change.
   *
   * @param name the name
   * @param definition creates the guard; called once for a name, and again only after {@link
   *     #remove}
   */
  public void define(String name, Function<? super String, ? extends T> definition) {
    definitions.put(
        Objects.requireNonNull(name, "name"), Objects.requireNonNull(definition, "definition"));
  }

  /**
   * Returns the guard for a name, and creates it if necessary. If that fails, the caller gets the
   * exception and nothing is kept.
   *
   * @param name the name
   * @return the same guard until it is removed
   */
  public T get(String name) {
    T present = made.get(Objects.requireNonNull(name, "name"));
    return present == null ? make(name) : present;
  }

  private T make(String name) {
    lock.lock();
    try {
      T present = made.get(name);
      if (present != null) {
        return present;
      }
      T fresh =
          Objects.requireNonNull(
              definitions.getOrDefault(name, byDefault).apply(name), "what was made");
      made.put(name, fresh);
      notifyAll(fresh);
      return fresh;
    } finally {
      lock.unlock();
    }
  }

  /** Notifies all listeners, even if one of them fails. */
  private void notifyAll(T fresh) {
    RuntimeException first = null;
    for (Consumer<? super T> listener : listeners) {
      try {
        listener.accept(fresh);
      } catch (RuntimeException failure) {
        first = first == null ? failure : first;
      }
    }
    if (first != null) {
      throw first;
    }
  }

  /**
   * Returns the guard for a name if it exists.
   *
   * @param name the name
   * @return the guard, or empty
   */
  public Optional<T> find(String name) {
    return Optional.ofNullable(made.get(Objects.requireNonNull(name, "name")));
  }

  /**
   * Returns all guards.
   *
   * @return a copy, ordered by name
   */
  public List<T> all() {
    return List.copyOf(new TreeMap<>(made).values());
  }

  /**
   * Removes the guard for a name. The next request for the name creates a new one.
   *
   * @param name the name
   * @return the removed guard, or empty
   */
  public Optional<T> remove(String name) {
    return Optional.ofNullable(made.remove(Objects.requireNonNull(name, "name")));
  }

  /**
   * Adds a listener for new guards, and calls it for the existing ones. It is called before the
   * caller that requested the guard gets it; its exceptions reach that caller.
   *
   * @param listener called for each guard
   */
  public void forEach(Consumer<? super T> listener) {
    Objects.requireNonNull(listener, "listener");
    lock.lock();
    try {
      listeners.add(listener);
      all().forEach(listener);
    } finally {
      lock.unlock();
    }
  }

  @Override
  public String toString() {
    return "Registry" + new TreeMap<>(made).keySet();
  }
}
