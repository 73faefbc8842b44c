package io.ashlar.network;

import io.netty.buffer.ByteBufAllocator;
import java.util.Objects;

/**
 * Initializes Netty on a stack without classes of the application. Netty keeps the exceptions with
 * which its probes of the JDK fail, and their stack traces would keep the class loader of the first
 * caller for good.
 */
final class NettyStart {
  private static final long PATIENCE_MILLIS = 5_000;

  private static volatile boolean done;

  private NettyStart() {}

  static void ensure() {
    if (done) {
      return;
    }
    Thread thread =
        new Thread(() -> Objects.requireNonNull(ByteBufAllocator.DEFAULT), "ashlar-netty-start");
    thread.setDaemon(true);
    thread.start();
    try {
      thread.join(PATIENCE_MILLIS); // The caller may hold a lock that the initializers need.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    done = true;
  }
}
