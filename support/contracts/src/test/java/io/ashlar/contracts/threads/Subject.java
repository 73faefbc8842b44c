package io.ashlar.contracts.threads;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.function.IntConsumer;

/** One instance of a library, with a blocking call and a backend that can hang. */
final class Subject implements AutoCloseable {
  private final Deque<AutoCloseable> resources = new ArrayDeque<>();
  private final CountDownLatch recovered = new CountDownLatch(1);
  private volatile boolean hangs;

  /** Makes a blocking call that concerns the given key. */
  IntConsumer call = _ -> {};

  Runnable onHang = () -> {};
  Runnable onRecovery = () -> {};

  /** Closes a resource with this subject, in the reverse order of opening. */
  <T extends AutoCloseable> T own(T resource) {
    resources.push(resource);
    return resource;
  }

  /** Stands for the work of a backend, and returns its result unless the backend hangs. */
  <T> T respond(T result) {
    if (hangs) {
      try {
        recovered.await();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
    return result;
  }

  /** Makes the calls of this subject wait inside the library until it is closed. */
  void hang() {
    hangs = true;
    onHang.run();
  }

  boolean hangs() {
    return hangs;
  }

  /** Blocks a thread that the library needs, and returns when that has happened. */
  void block(Executor threads) {
    CompletableFuture<Boolean> blocked = new CompletableFuture<>();
    threads.execute(() -> respond(blocked.complete(true)));
    blocked.join();
  }

  void recover() {
    if (hangs && recovered.getCount() > 0) {
      recovered.countDown();
      onRecovery.run();
    }
  }

  @Override
  public void close() {
    recover();
    for (AutoCloseable resource : resources) {
      try {
        resource.close();
      } catch (Exception e) {
        throw new AssertionError(e);
      }
    }
  }
}
