package io.ashlar.rpc.client;

import io.ashlar.network.Transport;
import io.ashlar.rpc.RpcException;
import io.ashlar.rpc.StatusCode;
import io.ashlar.rpc.call.CallThreads;
import io.ashlar.rpc.call.Failure;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * The memory for the one-way calls of a client that have not ended.
 *
 * <p>Their callers do not wait for responses, so a loop could fill the heap while a server is slow.
 * When the room is used up, the next caller waits until earlier calls have ended. Thread-safe.
 */
final class OneWayRoom {
  private static final int BYTES = 1 << 24;

  /** About the size of the objects around a message. */
  private static final int OVERHEAD = 256;

  private final Transport transport;
  private final Semaphore free = new Semaphore(BYTES);

  OneWayRoom(Transport transport) {
    this.transport = transport;
  }

  /**
   * Takes the room for a call, and waits for it if necessary.
   *
   * @throws RpcException if there is none until the deadline; immediately in a thread of the
   *     transport, which must not wait
   */
  void enter(OneWayCall call) {
    int bytes = sizeOf(call);
    if (!free.hasQueuedThreads() && free.tryAcquire(bytes)) {
      return;
    }
    Failure failure =
        Failure.rejected(
            StatusCode.RESOURCE_EXHAUSTED,
            "the one-way calls that have not ended take all of their " + BYTES + " bytes");
    try {
      if (!transport.isTransportThread()) {
        Waiter waiter = new Waiter(bytes, call.nanosLeft());
        CallThreads.await(waiter);
        if (waiter.admitted) {
          return;
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      failure = Failure.rejected(StatusCode.CANCELLED, "interrupted");
    }
    throw call.exception(failure, true);
  }

  /** Returns the room of a call that has ended. */
  void leave(OneWayCall call) {
    free.release(sizeOf(call));
  }

  /** A message that is longer than the room needs all of it. */
  private static int sizeOf(OneWayCall call) {
    return OVERHEAD + Math.min(call.length(), BYTES - OVERHEAD);
  }

  /** A caller that waits for room. */
  private final class Waiter implements ForkJoinPool.ManagedBlocker {
    private final int bytes;
    private final long nanos;
    private boolean admitted;

    Waiter(int bytes, long nanos) {
      this.bytes = bytes;
      this.nanos = nanos;
    }

    @Override
    public boolean block() throws InterruptedException {
      admitted = free.tryAcquire(bytes, nanos, TimeUnit.NANOSECONDS);
      return true;
    }

    @Override
    public boolean isReleasable() {
      return false;
    }
  }
}
