package io.ashlar.network;

import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.util.concurrent.GlobalEventExecutor;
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
    Thread thread = new Thread(NettyInitializer::initialize, "ashlar-netty-start");
    thread.setDaemon(true);
    thread.start();
    try {
      thread.join(TIMEOUT_MILLIS); // The caller may hold a lock that the initializers need.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    done = true;
  }

  private static void initialize() {
    Objects.requireNonNull(ByteBufAllocator.DEFAULT);
    Objects.requireNonNull(PooledByteBufAllocator.DEFAULT);
    Objects.requireNonNull(GlobalEventExecutor.INSTANCE); // keeps an exception in Netty 4.1
  }
}
