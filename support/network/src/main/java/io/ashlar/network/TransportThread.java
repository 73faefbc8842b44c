package io.ashlar.network;

import io.netty.util.concurrent.FastThreadLocalThread;
import java.nio.ByteBuffer;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;

/** A thread of a transport, with the buffer into which it reads. */
final class TransportThread extends FastThreadLocalThread {
  private static final int BUFFER_SIZE = 1 << 16;

  private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_SIZE);

  private TransportThread(Runnable task, String name) {
    super(task, name);
    setDaemon(true);
  }

  /** Creates daemon threads that are numbered from 1. */
  static ThreadFactory factory(String name) {
    AtomicInteger number = new AtomicInteger();
    return task -> new TransportThread(task, name + "-" + number.incrementAndGet());
  }

  static boolean isCurrent() {
    return Thread.currentThread() instanceof TransportThread;
  }

  /** Returns the calling thread's buffer, cleared. All its connections share it. */
  static ByteBuffer currentBuffer() {
    return ((TransportThread) Thread.currentThread()).buffer.clear();
  }
}
