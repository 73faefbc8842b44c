package io.ashlar.testkit.steady;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/**
 * Creates virtual threads through reflection, because the tests are compiled for Java 17.
 * Thread-safe.
 */
public final class VirtualThreads {
  private VirtualThreads() {}

  /** {@return a factory of virtual threads, or of platform threads before JDK 21} */
  public static ThreadFactory factoryIfAvailable() {
    try {
      Object builder = Thread.class.getMethod("ofVirtual").invoke(null);
      return (ThreadFactory)
          Class.forName("java.lang.Thread$Builder").getMethod("factory").invoke(builder);
    } catch (ReflectiveOperationException unavailable) {
      return Thread::new;
    }
  }

  /**
   * Checks that a new virtual thread can run, which it cannot if spinning threads hold all
   * carriers.
   *
   * @throws java.util.concurrent.CompletionException if the thread has not run after two minutes
   */
  public static void assertSchedulable() {
    CompletableFuture.runAsync(() -> {}, task -> factoryIfAvailable().newThread(task).start())
        .orTimeout(2, TimeUnit.MINUTES)
        .join();
  }
}
