package io.ashlar.cache.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

class SpinThenParkLockTest {
  private final SpinThenParkLock lock = new SpinThenParkLock();
  private int count;

  @Test
  void providesMutualExclusion() throws Exception {
    int threads = 4;
    int rounds = 20_000;
    ExecutorService pool = Executors.newFixedThreadPool(threads);

    List<Future<?>> done = new ArrayList<>();
    for (int i = 0; i < threads; i++) {
      done.add(
          pool.submit(() -> {
            for (int round = 0; round < rounds; round++) {
              lock.lock();
              try {
                count++; // fails if lock() returns without having taken it
              } finally {
                lock.unlock();
              }
            }
          }));
    }
    for (Future<?> one : done) {
      one.get();
    }
    pool.shutdown();

    assertThat(count).isEqualTo(threads * rounds);
  }

  @Test
  void parksWhenTheLockIsHeldForLong() throws Exception {
    lock.lock();
    CountDownLatch taken = new CountDownLatch(1);
    Thread waiter =
        new Thread(() -> {
          lock.lock();
          taken.countDown();
          lock.unlock();
        });

    waiter.start();
    while (!lock.hasQueuedThread(waiter)) {
      Thread.onSpinWait();
    }
    lock.unlock();

    taken.await();
  }
}
