package io.ashlar.conventions;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;

/** One instance of a library, with a blocking call and a backend that can hang. */
public final class Subject implements AutoCloseable {
  /** A blocking call that concerns one key. */
  @FunctionalInterface
  public interface Call {
    /** Makes the call. */
    void accept(int key) throws Exception;
  }

  /** A change to the backend. */
  @FunctionalInterface
  public interface Action {
    /** Makes the change. */
    void run() throws Exception;
  }

  private final Deque<AutoCloseable> resources = new ArrayDeque<>();
  private final CountDownLatch recovered = new CountDownLatch(1);
  private volatile boolean hangs;

  /** Makes a blocking call that concerns the given key. */
  public Call call = _ -> {};

  /** Makes the backend hang, if {@link #respond} alone does not. */
  public Action onHang = () -> {};

  /** Undoes {@link #onHang}. */
  public Action onRecovery = () -> {};

  /** Closes a resource with this subject, in the reverse order of opening. */
  public <T extends AutoCloseable> T own(T resource) {
    resources.push(resource);
    return resource;
  }

  /** Stands for the work of a backend, and returns its result unless the backend hangs. */
  public <T> T respond(T result) {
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
    unchecked(onHang);
  }

  /** {@return whether the backend has been made to hang} */
  public boolean hangs() {
    return hangs;
  }

  /** Blocks a thread that the library needs, and returns when that has happened. */
  public void block(Executor threads) {
    CompletableFuture<Boolean> blocked = new CompletableFuture<>();
    threads.execute(() -> respond(blocked.complete(true)));
    blocked.join();
  }

  void recover() {
    if (hangs && recovered.getCount() > 0) {
      recovered.countDown();
      unchecked(onRecovery);
    }
  }

  @Override
  public void close() {
    recover();
    for (AutoCloseable resource : resources) {
      unchecked(resource::close);
    }
  }

  static void unchecked(Action action) {
    try {
      action.run();
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }
}
