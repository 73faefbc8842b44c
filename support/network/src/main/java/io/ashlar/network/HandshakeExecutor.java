package io.ashlar.network;

import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Runs the expensive steps of TLS handshakes, such as signatures, outside the event loops.
 * Otherwise anyone who can reach the port could starve the open connections.
 *
 * <p>The threads use at most half of the processors, and take the newest step first. A handshake
 * has several steps, so with a FIFO queue, an overload would delay every handshake until it timed
 * out. In LIFO order, some of them still finish quickly, and a peer that retries gets through. A
 * full queue drops its oldest step.
 *
 * <p>Thread-safe.
 */
final class HandshakeExecutor {
  static final int MAX_THREADS = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
  static final int MAX_WAITING_STEPS = 1_024;

  private final ThreadPoolExecutor threads;

  private record Step(Runnable computation, Runnable onDropped) implements Runnable {
    @Override
    public void run() {
      computation.run();
    }
  }

  HandshakeExecutor(ThreadFactory factory) {
    // Steps that arrive after close are discarded, because a closed transport abandons the
    // connections that are still in their handshake.
    threads =
        new ThreadPoolExecutor(
            MAX_THREADS,
            MAX_THREADS,
            1,
            TimeUnit.SECONDS,
            new NewestFirstQueue(),
            factory,
            new ThreadPoolExecutor.DiscardPolicy());
    threads.allowCoreThreadTimeOut(true);
  }

  /**
   * Runs the computation later, or else calls {@code onDropped} in the thread that submits a newer
   * one.
   */
  void execute(Runnable computation, Runnable onDropped) {
    threads.execute(new Step(computation, onDropped));
  }

  void close() {
    threads.shutdownNow();
  }

  private static final class NewestFirstQueue extends LinkedBlockingDeque<Runnable> {
    private static final long serialVersionUID = 1;

    NewestFirstQueue() {
      super(MAX_WAITING_STEPS);
    }

    @Override
    public boolean offer(Runnable step) {
      while (!offerFirst(step)) {
        if (pollLast() instanceof Step oldest) {
          oldest.onDropped.run();
        }
      }
      return true;
    }
  }
}
