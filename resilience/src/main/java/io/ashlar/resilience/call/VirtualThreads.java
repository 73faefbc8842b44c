package io.ashlar.resilience.call;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/** The virtual threads of JDK 21, for code that is compiled for JDK 17. */
final class VirtualThreads {
  private static final @Nullable VirtualThreads SUPPORT = find();

  private final MethodHandle isVirtual;
  private final ThreadFactory factory;

  private VirtualThreads(MethodHandle isVirtual, ThreadFactory factory) {
    this.isVirtual = isVirtual;
    this.factory = factory;
  }

  private static @Nullable VirtualThreads find() {
    try {
      Class<?> type = Class.forName("java.lang.Thread$Builder");
      Object builder = Thread.class.getMethod("ofVirtual").invoke(null);
      type.getMethod("inheritInheritableThreadLocals", boolean.class).invoke(builder, false);
      type.getMethod("name", String.class, long.class).invoke(builder, "ashlar-virtual-call-", 1L);
      return new VirtualThreads(
          MethodHandles.publicLookup()
              .findVirtual(Thread.class, "isVirtual", MethodType.methodType(boolean.class)),
          (ThreadFactory) type.getMethod("factory").invoke(builder));
    } catch (ReflectiveOperationException absentOrPreview) {
      return null;
    }
  }

  /**
   * Starts a task in a new virtual thread if the current one is virtual. Returns whether it did.
   */
  static boolean startIfCallerIsVirtual(Runnable task) {
    if (SUPPORT == null || !SUPPORT.isVirtual(Thread.currentThread())) {
      return false;
    }
    Thread thread = SUPPORT.factory.newThread(task);
    thread.setContextClassLoader(Thread.currentThread().getContextClassLoader());
    thread.start();
    return true;
  }

  private boolean isVirtual(Thread thread) {
    try {
      return (boolean) isVirtual.invokeExact(thread);
    } catch (Throwable impossible) {
      throw new AssertionError(impossible);
    }
  }
}
