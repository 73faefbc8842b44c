package io.ashlar.resilience.concurrent;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/**
 * Creates threads. They inherit no thread-locals, because a thread outlives the request that
 * happens to start it, and would otherwise keep that request's user or trace.
 */
public final class Threads {
  private static final MethodHandle IS_VIRTUAL = findIsVirtual();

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

  /** Returns a factory of virtual threads, or null before JDK 21. */
  public static @Nullable ThreadFactory virtualFactory(String name) {
    try {
      Class<?> type = Class.forName("java.lang.Thread$Builder");
      Object builder = Thread.class.getMethod("ofVirtual").invoke(null);
      type.getMethod("inheritInheritableThreadLocals", boolean.class).invoke(builder, false);
      type.getMethod("name", String.class).invoke(builder, name);
      return (ThreadFactory) type.getMethod("factory").invoke(builder);
    } catch (ReflectiveOperationException absentOrPreview) {
      return null;
    }
  }

  /** Returns whether a thread is virtual, for code that is compiled for JDK 17. */
  public static boolean isVirtual(Thread thread) {
    try {
      return (boolean) IS_VIRTUAL.invokeExact(thread);
    } catch (Throwable impossible) {
      throw new AssertionError(impossible);
    }
  }

  private static MethodHandle findIsVirtual() {
    try {
      return MethodHandles.publicLookup()
          .findVirtual(Thread.class, "isVirtual", MethodType.methodType(boolean.class));
    } catch (ReflectiveOperationException absent) {
      return MethodHandles.empty(MethodType.methodType(boolean.class, Thread.class));
    }
  }
}
