package io.ashlar.network;

import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.security.PrivilegedAction;
import java.util.Objects;

/**
 * Initializes Netty on a stack without classes of the application. Netty keeps the exceptions with
 * which its probes of the JDK fail, and their stack traces would keep the class loader of the first
 * caller alive indefinitely.
 */
final class NettyInitializer {
  private static final long TIMEOUT_MILLIS = 5_000;

  private static volatile boolean done;

  private NettyInitializer() {}

  static void ensure() {
    if (done) {
      return;
    }
    Thread thread = Runtime.version().feature() < 24 ? newThreadWithoutCallers() : newThread();
    thread.setDaemon(true);
    thread.start();
    try {
      thread.join(TIMEOUT_MILLIS); // The caller may hold a lock that the initializers need.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    done = true;
  }

  private static Thread newThread() {
    return new Thread(NettyInitializer::initialize, "ashlar-netty-start");
  }

  private static void initialize() {
    Objects.requireNonNull(ByteBufAllocator.DEFAULT);
    Objects.requireNonNull(PooledByteBufAllocator.DEFAULT);
    Objects.requireNonNull(GlobalEventExecutor.INSTANCE); // keeps an exception in Netty 4.1
  }

  /**
   * Creates the thread in a privileged action. Up to JDK 23, a thread otherwise inherits the access
   * control context of its creator's call stack, which the flight recorder then retains.
   */
  @SuppressWarnings("removal")
  private static Thread newThreadWithoutCallers() {
    return java.security.AccessController.doPrivileged(
        (PrivilegedAction<Thread>) NettyInitializer::newThread);
  }
}
