package io.ashlar.resilience.concurrent;

import java.util.concurrent.ThreadFactory;

/**
 * Creates threads. They inherit no thread-locals, because a thread outlives the request that
 * happens to start it, and would otherwise keep that request's user or trace.
 */
public final class Threads {
  private Threads() {}

  /** Returns an unstarted thread that does not keep the JVM alive. */
  public static Thread daemon(String name, Runnable task) {
    Thread thread = nonDaemon(name, task);
    thread.setDaemon(true);
    return thread;
  }

  /** Returns an unstarted thread that keeps the JVM alive, even if its creator is a daemon. */
  public static Thread nonDaemon(String name, Runnable task) {
    Thread thread = new Thread(null, task, name, 0, false);
    thread.setDaemon(false);
    return thread;
  }

  /**
   * Returns a factory of daemon threads. They have the context class loader of the thread that
   * calls this method, not that of the thread whose task makes a pool grow.
   */
  public static ThreadFactory daemonFactory(String name) {
    ClassLoader loader = Thread.currentThread().getContextClassLoader();
    return task -> {
      Thread thread = daemon(name, task);
      thread.setContextClassLoader(loader);
      return thread;
    };
  }

  /** Returns a factory of virtual threads. */
  public static ThreadFactory virtualFactory(String name) {
    return Thread.ofVirtual().name(name).inheritInheritableThreadLocals(false).factory();
  }
}
