package io.ashlar.benchmarks.suites.cache;

import io.ashlar.benchmarks.harness.fork.Counting;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * Measures how long it takes until all threads know that a load has failed. Many threads request
 * one absent key at the same time, and its load fails after 100 ms.
 *
 * <p>The count is the total length of the loads: one load if the waiting threads share the failure,
 * or one after another if each thread tries again. Two threads run first without being counted, so
 * that no class is loaded during the measurement.
 */
public final class FailingLoad implements Counting {
  static final String ALL_DONE = "all-done";
  static final String LOADS = "loads";

  private static final long LOAD_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final int WAITERS = 64;

  private final int waiters;

  /** Creates a count with the number of threads that the case names. The child calls it by name. */
  public FailingLoad() {
    this(WAITERS);
  }

  FailingLoad(int waiters) {
    this.waiters = waiters;
  }

  @Override
  public Map<String, Double> count(String adapter) {
    count(adapter, 2);
    return count(adapter, waiters);
  }

  private static Map<String, Double> count(String adapter, int waiters) {
    AtomicInteger loads = new AtomicInteger();
    CacheSubject cache = CacheSubject.named(adapter);
    cache.open(CacheBenchmark.ENTRIES, key -> failSlowly(loads));
    CountDownLatch ready = new CountDownLatch(waiters);
    CountDownLatch go = new CountDownLatch(1);
    AtomicInteger failures = new AtomicInteger();
    List<Thread> threads = new ArrayList<>();
    for (int i = 0; i < waiters; i++) {
      Thread thread = new Thread(() -> ask(cache, ready, go, failures), "waiter-" + i);
      thread.start();
      threads.add(thread);
    }
    await(ready);
    long start = System.nanoTime();
    go.countDown();
    threads.forEach(FailingLoad::join);
    long nanos = System.nanoTime() - start;
    if (failures.get() != waiters) {
      throw new AssertionError(adapter + ": " + failures + " of " + waiters + " loads failed");
    }
    return Map.of(ALL_DONE, nanos / 1e6, LOADS, (double) loads.get());
  }

  private static Long failSlowly(AtomicInteger loads) {
    loads.incrementAndGet();
    long end = System.nanoTime() + LOAD_NANOS;
    for (long left = LOAD_NANOS; left > 0; left = end - System.nanoTime()) {
      LockSupport.parkNanos(left);
    }
    throw new IllegalStateException("the load has failed, as it should");
  }

  private static void ask(
      CacheSubject cache, CountDownLatch ready, CountDownLatch go, AtomicInteger failures) {
    ready.countDown();
    await(go);
    try {
      cache.getOrLoad(1L);
    } catch (RuntimeException loadFailed) {
      failures.incrementAndGet();
    }
  }

  private static void await(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      throw new IllegalStateException("the count was interrupted", e);
    }
  }

  private static void join(Thread thread) {
    try {
      thread.join();
    } catch (InterruptedException e) {
      throw new IllegalStateException("the count was interrupted", e);
    }
  }
}
