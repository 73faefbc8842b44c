package io.ashlar.loadbalancer;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/**
 * A source whose list is set by its owner: for registries with callbacks, and for tests.
 *
 * <p>Thread-safe. Listeners receive the lists in the order in which they were published.
 */
public final class EndpointFeed implements EndpointSource {
  private final ReentrantLock order = new ReentrantLock();
  private final List<Consumer<? super List<Endpoint>>> listeners = new CopyOnWriteArrayList<>();

  @GuardedBy("order")
  private List<Endpoint> latest;

  /**
   * Creates a feed with its first list.
   *
   * @param first copied; may be empty
   */
  public EndpointFeed(List<Endpoint> first) {
    this.latest = List.copyOf(first);
  }

  /**
   * Replaces the list. Returns after all listeners have received it. If a listener throws, the
   * others still receive the list, and this method then throws the first exception.
   *
   * @param endpoints the complete new list, copied; may be empty
   * @throws IllegalArgumentException if two endpoints have the same id; the previous list stays
   */
  public void publish(List<Endpoint> endpoints) {
    List<Endpoint> copy = List.copyOf(endpoints);
    Membership.requireDistinctIds(copy);
    order.lock();
    try {
      latest = copy;
      notifyAll(listeners.iterator(), copy);
    } finally {
      order.unlock();
    }
  }

  private static void notifyAll(
      Iterator<Consumer<? super List<Endpoint>>> remaining, List<Endpoint> endpoints) {
    try {
      while (remaining.hasNext()) {
        remaining.next().accept(endpoints);
      }
    } catch (Throwable first) {
      remaining.forEachRemaining(listener -> BestEffort.run(() -> listener.accept(endpoints)));
      throw first;
    }
  }

  @Override
  public Subscription subscribe(Consumer<? super List<Endpoint>> listener) {
    order.lock();
    try {
      listener.accept(latest); // First, because a listener that throws is not subscribed.
      listeners.add(listener);
    } finally {
      order.unlock();
    }
    return () -> listeners.remove(listener);
  }
}
