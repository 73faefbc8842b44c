package io.ashlar.cache.load;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.ashlar.cache.RecursiveLoadException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * Detects deadlocks among the loaders and remapping functions of all caches.
 *
 * <p>A blocked thread waits for one claim, and a claim is run by one thread. That is a waits-for
 * graph with at most one edge out of each node, in which every deadlock is a cycle (Knapp 1987,
 * "Deadlock detection in distributed databases", section 3):
 *
 * <pre>
 *   A's loader requests A                   thread 1 -> A -> thread 1
 *   A's loader requests B, and B's loader
 *   in another thread requests A            thread 1 -> B -> thread 2 -> A -> thread 1
 * </pre>
 *
 * <p>Only a thread that is about to block touches the graph, so a load without waiters pays
 * nothing. The thread follows the edges and adds its own under one lock. So exactly the last thread
 * of a cycle finds it, and the graph itself never contains one.
 *
 * <p>The edge of a writer in a {@link WriterQueue} leads to whichever claim owns the key at the
 * moment. A change of the owner cannot close a cycle, because the new owner is not blocked.
 *
 * <p>{@link Claim#runner} need not be volatile. It matters only if that thread is blocked, and a
 * blocked thread has published all its writes by taking the lock.
 */
final class WaitsForGraph {
  private static final ReentrantLock LOCK = new ReentrantLock();

  @GuardedBy("LOCK")
  private static final Map<Thread, Supplier<Claim<?, ?>>> AWAITED = new HashMap<>();

  private WaitsForGraph() {}

  /**
   * Records that the calling thread is about to wait for a claim.
   *
   * @throws RecursiveLoadException if the claim is waiting for this thread
   */
  static void addEdge(Supplier<Claim<?, ?>> awaited) {
    Thread self = Thread.currentThread();
    List<Object> keys = new ArrayList<>();
    LOCK.lock();
    try {
      Claim<?, ?> claim = awaited.get();
      while (claim != null && !self.equals(claim.runner)) {
        keys.add(claim.key);
        Supplier<Claim<?, ?>> edge = AWAITED.get(claim.runner);
        claim = edge == null ? null : edge.get();
      }
      if (claim == null) {
        AWAITED.put(self, awaited);
        return;
      }
      keys.add(0, claim.key);
      keys.add(claim.key);
    } finally {
      LOCK.unlock();
    }
    throw new RecursiveLoadException(keys);
  }

  /** Records that the calling thread no longer waits. */
  static void removeEdge() {
    LOCK.lock();
    try {
      AWAITED.remove(Thread.currentThread());
    } finally {
      LOCK.unlock();
    }
  }
}
