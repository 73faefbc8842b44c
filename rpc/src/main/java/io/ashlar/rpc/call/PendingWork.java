package io.ashlar.rpc.call;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Work that must be ended together, such as the calls of a handler that was cancelled.
 *
 * <p>A handler may run for hours and make millions of calls. Finished work is therefore removed
 * whenever the list has doubled. Thread-safe.
 *
 * @param <T> the type of the work
 */
public final class PendingWork<T> {
  private static final int MIN_CLEANUP_THRESHOLD = 16;

  private final Predicate<? super T> hasEnded;

  @GuardedBy("this")
  private List<T> work = new ArrayList<>();

  @GuardedBy("this")
  private int cleanupThreshold = MIN_CLEANUP_THRESHOLD;

  public PendingWork(Predicate<? super T> hasEnded) {
    this.hasEnded = hasEnded;
  }

  public synchronized void add(T one) {
    if (work.size() >= cleanupThreshold) {
      work.removeIf(hasEnded);
      cleanupThreshold = Math.max(MIN_CLEANUP_THRESHOLD, 2 * work.size());
    }
    work.add(one);
  }

  public synchronized int size() {
    return work.size();
  }

  /** Removes everything and ends it. */
  public void endAll(Consumer<? super T> end) {
    List<T> all;
    synchronized (this) {
      all = work;
      work = new ArrayList<>();
    }
    all.forEach(end);
  }
}
