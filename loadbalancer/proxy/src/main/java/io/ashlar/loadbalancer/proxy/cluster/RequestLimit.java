package io.ashlar.loadbalancer.proxy.cluster;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Limits the in-flight requests of a cluster. Excess requests wait in a bounded queue, and are
 * rejected when it is full. Requests are counted even when there is no limit, so that a limit added
 * by a reload includes them. Thread-safe.
 */
public final class RequestLimit {
  /** Whether a request gets a permit immediately, is queued for one, or is rejected. */
  public enum Admission {
    NOW,
    LATER,
    NEVER
  }

  private final AtomicInteger running = new AtomicInteger();

  /** 0 for no limit. */
  private volatile int maxRunning;

  // Guarded by this object, for a few instructions at a time.
  private final Set<Runnable> waiting = new LinkedHashSet<>();
  private int maxWaiting;

  void setLimits(int newMaxRunning, int newMaxWaiting) {
    synchronized (this) {
      maxRunning = newMaxRunning;
      maxWaiting = newMaxWaiting;
    }
    admitWaiting();
  }

  /**
   * Requests a permit, which is returned with {@link #release}.
   *
   * @param onPermit runs when a queued request gets its permit, in any thread
   */
  public Admission acquire(Runnable onPermit) {
    if (maxRunning == 0) {
      running.incrementAndGet();
      return Admission.NOW;
    }
    synchronized (this) {
      if (waiting.isEmpty() && hasCapacity()) {
        running.incrementAndGet();
        return Admission.NOW;
      }
      return waiting.size() < maxWaiting && waiting.add(onPermit)
          ? Admission.LATER
          : Admission.NEVER;
    }
  }

  private boolean hasCapacity() {
    return maxRunning == 0 || running.get() < maxRunning;
  }

  public void release() {
    running.decrementAndGet();
    if (maxRunning != 0) {
      admitWaiting();
    }
  }

  private void admitWaiting() {
    for (Runnable next = admitOne(); next != null; next = admitOne()) {
      next.run();
    }
  }

  private synchronized @Nullable Runnable admitOne() {
    if (waiting.isEmpty() || !hasCapacity()) {
      return null;
    }
    Runnable next = waiting.iterator().next();
    waiting.remove(next);
    running.incrementAndGet();
    return next;
  }

  /** Removes a request from the queue if it is still there. */
  public synchronized void cancel(Runnable onPermit) {
    waiting.remove(onPermit);
  }

  public synchronized int waiting() {
    return waiting.size();
  }

  boolean isIdle() {
    return running.get() == 0;
  }
}
