package io.ashlar.spring.cloud;

/**
 * The progress of a request body that a gateway relays from its client to a server.
 *
 * <p>A gateway reports an aborted or stalled upload as a failed call, and a slow one as a slow
 * call. Without this record, one client could get all servers ejected. A dead server is still
 * noticed, because a gateway connects either before it reads the body or after it has read all of
 * it.
 *
 * <p>One thread at a time reports the progress, and any thread may read it.
 */
final class Upload {
  /** The name of the request attribute. */
  static final String ATTRIBUTE = Upload.class.getName();

  private enum State {
    UNREAD,
    UNFINISHED,
    FINISHED
  }

  /** Written after the timestamps, so that this volatile write makes them visible to readers. */
  private volatile State state = State.UNREAD;

  private long startNanos;
  private long endNanos;

  /** Reports that the gateway waits for the body. Only the first call has an effect. */
  void start() {
    if (state == State.UNREAD) {
      startNanos = System.nanoTime();
      state = State.UNFINISHED;
    }
  }

  /** Reports that the whole body has arrived. Only the first call has an effect. */
  void finish() {
    if (state == State.UNFINISHED) {
      endNanos = System.nanoTime();
      state = State.FINISHED;
    }
  }

  /** Returns whether the upload has started, and is still running or was aborted. */
  boolean isUnfinished() {
    return state == State.UNFINISHED;
  }

  /** Returns how much of a finished upload's duration lies after an instant; otherwise 0. */
  long nanosAfter(long instantNanos) {
    return state == State.FINISHED
        ? Math.max(0, Math.min(endNanos - startNanos, endNanos - instantNanos))
        : 0;
  }
}
