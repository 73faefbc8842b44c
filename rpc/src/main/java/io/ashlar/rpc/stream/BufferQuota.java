package io.ashlar.rpc.stream;

/** The memory that the streams of a call may use for their buffers. Thread-safe. */
public interface BufferQuota {
  /** The quota of a client, which chooses the number of its streams itself. */
  BufferQuota UNLIMITED =
      new BufferQuota() {
        @Override
        public boolean tryReserve(long bytes) {
          return true;
        }

        @Override
        public void release(long bytes) {}
      };

  /** Learns how the wait of a pushed event has ended. */
  @FunctionalInterface
  interface Waiter {
    /**
     * Called once by any thread, possibly under a stream's lock, unless the call ends first.
     *
     * @param isReserved false if the event can never fit
     */
    void onDecided(boolean isReserved);
  }

  /** Counts a buffer. Returns false if there is no memory for it, so that the call must fail. */
  boolean tryReserve(long bytes);

  /** Stops counting a buffer. */
  void release(long bytes);

  /** Notes that the call is a subscription, which keeps its present memory indefinitely. */
  default void markSubscription() {}

  /** Counts the buffer of a pushed event. Returns false if the event must wait for memory. */
  default boolean tryReserveForEvent(long bytes) {
    return tryReserve(bytes);
  }

  /** Counts the buffer of a pushed event as soon as it fits. A call waits for one at a time. */
  default void awaitMemory(long bytes, Waiter waiter) {
    waiter.onDecided(tryReserve(bytes));
  }
}
