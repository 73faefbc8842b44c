package io.ashlar.cache.jcache;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A thread that waits for a key lock or a load, as an edge in the waits-for graph of all caches.
 * Loads detect their own cycles; this graph finds those that include a key lock.
 */
final class BlockedThread {
  private static final Map<Thread, BlockedThread> BY_THREAD = new ConcurrentHashMap<>();
  private static final Object VICTIM_SELECTION_LOCK = new Object();

  private final Blocker blocker;

  private BlockedThread(Blocker blocker) {
    this.blocker = blocker;
  }

  /**
   * Records that the current thread is about to wait.
   *
   * @param blocker finds the thread that it waits for
   * @return the edge, which the same thread must {@linkplain #end end}
   */
  static BlockedThread begin(Blocker blocker) {
    BlockedThread blocked = new BlockedThread(blocker);
    BY_THREAD.put(Thread.currentThread(), blocked);
    return blocked;
  }

  /** Records that the wait is over. */
  void end() {
    BY_THREAD.remove(Thread.currentThread(), this);
  }

  /**
   * Removes this edge from the graph if it is part of a cycle. Returns true for exactly one thread
   * of the cycle, the victim, which must then stop waiting.
   */
  boolean tryBreakDeadlock() {
    List<BlockedThread> cycle = findCycle();
    if (cycle.isEmpty()) {
      return false;
    }
    synchronized (VICTIM_SELECTION_LOCK) {
      // The edges were read one after another. Finding the same cycle again proves that they all
      // exist at the same time.
      if (!cycle.equals(findCycle())) {
        return false;
      }
      end();
      return true;
    }
  }

  private List<BlockedThread> findCycle() {
    List<BlockedThread> path = new ArrayList<>();
    BlockedThread next = this;
    while (next != null && !path.contains(next)) {
      path.add(next);
      Thread thread = next.blocker.thread();
      next = thread == null ? null : BY_THREAD.get(thread);
    }
    return equals(next) ? path : List.of();
  }

  /** Finds the other end of an edge. */
  @FunctionalInterface
  interface Blocker {
    /**
     * Returns the thread that is being waited for.
     *
     * @return the thread, or null if the wait is about to end
     */
    @Nullable Thread thread();
  }
}
