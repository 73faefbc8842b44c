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

  /** Counts a buffer. Returns false if there is no memory for it, so that the call must fail. */
  boolean tryReserve(long bytes);

  /** Stops counting a buffer. */
  void release(long bytes);
}
