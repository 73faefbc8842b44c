package io.ashlar.cache.load;

import io.ashlar.cache.AsyncLoader;
import io.ashlar.cache.RecursiveLoadException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A load as a node of the graph that shows which loads wait for each other.
 *
 * <p>A loader may request other keys from the same or another cache, so loads can come to depend on
 * each other, and a cycle of dependencies would deadlock. Each load depends on at most one other:
 * the one that its loader, in the same thread, has started ({@link #enter}) or joined ({@link
 * #joined}). The dependencies therefore form a waits-for graph (Knapp 1987, "Deadlock detection in
 * distributed databases", section 3) with at most one edge out of each node, in which every
 * deadlock is a cycle. To find out whether a new edge closes a cycle, follow the edges from its
 * head until they end or lead back. One rule covers all cases:
 *
 * <pre>
 *   A's loader asks for A                              A -> A
 *   A's loader loads B, whose loader asks for A        A -> B -> A
 *   one thread loads A and asks for B,
 *   another loads B and asks for A                     A -> B -> A   (also over two caches)
 * </pre>
 *
 * A load that was just started depends on nothing yet, so the edge to it can never close a cycle.
 * Only joining can, so only joining checks. It adds its edge and checks for a cycle under one lock
 * that all caches share. If the edges were merely volatile, two threads could both add theirs, both
 * find the cycle and both give up. With the lock, exactly the last one does, and the cycle is
 * broken before the next thread checks. The lock is held for a few reads, never while user code
 * runs, and only loaders that wait take it: a thread that waits without running a load cannot be
 * part of a cycle.
 *
 * <p>A loader that does not block ({@link AsyncLoader}) may depend on several loads concurrently,
 * namely those it requested before it returned. Each of these dependencies is also an edge ({@link
 * #needLater}) and is checked when it is added. It is never removed; an edge from or to a completed
 * load is ignored.
 *
 * <p>A cycle is not detected if a loader waits for work that it handed to another thread.
 */
public abstract sealed class LoadNode permits InFlightLoad {
  /** The innermost load whose loader this thread is running. */
  private static final ThreadLocal<@Nullable LoadNode> CURRENT = new ThreadLocal<>();

  private static final ReentrantLock JOINING = new ReentrantLock();

  /** The load that this one is waiting for. Written by the thread that runs this one. */
  private volatile @Nullable LoadNode needs;

  /** The loads that this one's loader requested without waiting, or null. Guarded by JOINING. */
  private volatile @Nullable List<LoadNode> neededLater;

  /** The size at which loads that have ended are removed from the list. Guarded by JOINING. */
  private int pruneAt;

  /** The thread that is running the loader, or null. */
  private volatile @Nullable Thread runner;

  /** Returns the key that is being loaded. */
  abstract Object key();

  /** Returns whether the load has ended. */
  abstract boolean hasCompleted();

  /** Runs the dependent stages of this load now, if the calling thread still has to run them. */
  abstract void runOwedStages();

  final @Nullable Thread runner() {
    return runner;
  }

  /**
   * Keeps the calling thread from waiting for itself. With layered caches, this load ends in a
   * stage of an inner cache's load, and the calling thread may have deferred that stage.
   */
  final void completeDependencies() {
    if (neededLater != null) {
      completeDependencies(new HashSet<>());
    }
  }

  private void completeDependencies(Set<LoadNode> seen) {
    if (neededLater == null || !seen.add(this)) {
      return;
    }
    List<LoadNode> dependencies;
    JOINING.lock();
    try {
      dependencies = List.copyOf(neededLater);
    } finally {
      JOINING.unlock();
    }
    for (LoadNode dependency : dependencies) {
      if (!dependency.hasCompleted()) {
        dependency.completeDependencies(seen);
      }
      dependency.runOwedStages();
    }
  }

  /** Makes this the innermost load of the calling thread and returns the previous one, or null. */
  final @Nullable LoadNode enter() {
    LoadNode enclosing = CURRENT.get();
    if (enclosing != null) {
      enclosing.needs = this;
    }
    CURRENT.set(this);
    runner = Thread.currentThread();
    return enclosing;
  }

  /** Makes the previous load the innermost one again. */
  final void leave(@Nullable LoadNode enclosing) {
    runner = null;
    if (enclosing == null) {
      CURRENT.remove();
    } else {
      CURRENT.set(enclosing);
      enclosing.needs = null;
    }
  }

  /**
   * Runs a task as if the calling thread ran no loader, for loads that its loader does not need: no
   * edge leads to them. So a cycle is not detected if the task waits for a load.
   */
  public static void runApart(Runnable task) {
    LoadNode enclosing = CURRENT.get();
    CURRENT.remove();
    try {
      task.run();
    } finally {
      if (enclosing != null) {
        CURRENT.set(enclosing);
      }
    }
  }

  /** Returns whether the calling thread is running a loader. */
  static boolean isInLoader() {
    return CURRENT.get() != null;
  }

  /** Sets the load whose end this one waits for; null if there is none any more. */
  final void waitFor(@Nullable LoadNode other) {
    needs = other;
  }

  /**
   * Adds an edge to this load, which the calling thread is about to wait for.
   *
   * @return the load that the calling thread is running, whose edge has to be removed; null if
   *     there is none
   * @throws RecursiveLoadException if that would close a cycle
   */
  final @Nullable LoadNode joined() {
    LoadNode asking = CURRENT.get();
    if (asking != null) {
      asking.connect(this, asking::waitFor);
    }
    return asking;
  }

  /**
   * Adds an edge to the other load from the one whose loader the calling thread is running, if any.
   * Used for requests that do not wait.
   *
   * @throws RecursiveLoadException if that would close a cycle
   */
  static void needLater(LoadNode other) {
    LoadNode asking = CURRENT.get();
    if (asking != null) {
      asking.connect(other, asking::addLater);
    }
  }

  private void addLater(LoadNode other) {
    if (neededLater == null) {
      neededLater = new ArrayList<>();
    }
    if (neededLater.size() >= pruneAt) {
      neededLater.removeIf(LoadNode::hasCompleted); // They would keep their values in memory.
      pruneAt = 2 * neededLater.size();
    }
    neededLater.add(other);
  }

  /**
   * Checks that the other load is not waiting for the loader that the calling thread is running, if
   * any. Adds no edge, because that loader may not wait for the other load.
   *
   * @throws RecursiveLoadException if the other load is waiting
   */
  static void requireNoCycle(LoadNode other) {
    LoadNode asking = CURRENT.get();
    if (asking != null) {
      asking.connect(other, unconnected -> {});
    }
  }

  /** Adds an edge from this load to the other, unless that would close a cycle. */
  private void connect(LoadNode other, Consumer<LoadNode> addEdge) {
    List<Object> cycle = new ArrayList<>();
    JOINING.lock();
    try {
      if (!other.leadsTo(this, cycle, new HashSet<>())) {
        addEdge.accept(other);
        return;
      }
    } finally {
      JOINING.unlock();
    }
    cycle.add(0, key());
    // Thrown without the lock, because the exception calls the toString of the keys.
    throw new RecursiveLoadException(cycle);
  }

  /**
   * Returns whether edges lead from this load to the other. The search branches only where a loader
   * depends on several loads concurrently.
   *
   * @param path receives the keys on the way, including both ends
   * @param seen the loads that were already visited
   */
  private boolean leadsTo(LoadNode other, List<Object> path, Set<LoadNode> seen) {
    int before = path.size();
    for (LoadNode next = this;
        next != null && !next.hasCompleted() && seen.add(next);
        next = next.needs) {
      path.add(next.key());
      if (next == other) {
        return true;
      }
      if (next.neededLater != null) {
        for (LoadNode branch : next.neededLater) {
          if (branch.leadsTo(other, path, seen)) {
            return true;
          }
        }
      }
    }
    path.subList(before, path.size()).clear();
    return false;
  }
}
