package io.ashlar.messaging.task;

import io.ashlar.messaging.Envelope;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.concurrent.Waits;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A task that this instance has claimed. Thread-safe.
 *
 * <p>The worker and the dispatcher race to decide its outcome: the handler ends, or the timeout
 * passes. The monitor makes sure that an interrupt reaches only the handler for which it is meant.
 */
final class Lease {
  final String id;
  final long token;
  final byte[] payload;
  final int attempt;
  final Duration timeout;
  final Instant scheduledAt;

  /** Empty if the task belongs to no trace. */
  final String traceparent;

  final Map<String, String> headers;

  /** When to return the task to the queue if no worker has started it. */
  private final Deadline startBy;

  /** When Redis may give the task to another worker. Extended by the dispatcher. */
  volatile Deadline validUntil;

  // Guarded by this.
  private @Nullable Thread worker;
  private @Nullable Deadline finishBy;
  private boolean isDecided;

  /** Reads a task that the script has claimed. */
  Lease(QueueScript.Reply reply, Deadline validUntil, Duration timeout, Duration maxWait) {
    this.validUntil = validUntil;
    id = reply.string();
    token = reply.number();
    payload = reply.bytes();
    attempt = (int) reply.number();
    this.timeout = timeout;
    scheduledAt = Instant.ofEpochMilli(reply.number());
    headers = TaskHeaders.decode(reply.string());
    traceparent = headers.getOrDefault(Envelope.TRACEPARENT, "");
    startBy = Waits.after(maxWait);
  }

  Envelope envelope() {
    return new Envelope(null, headers, payload);
  }

  boolean hasWaitedTooLong() {
    return startBy.hasPassed();
  }

  /** Binds the current thread, and returns the deadline of the handler. */
  synchronized Deadline start() {
    worker = Thread.currentThread();
    finishBy = Waits.after(timeout);
    return finishBy;
  }

  /** Unbinds the current thread. Returns false if a timeout or an abort has come first. */
  synchronized boolean finish() {
    worker = null;
    Thread.interrupted(); // A late interrupt must not reach the worker's next task.
    return abort();
  }

  synchronized boolean hasTimedOut() {
    return finishBy != null && finishBy.hasPassed();
  }

  synchronized boolean isDecided() {
    return isDecided;
  }

  /**
   * Interrupts the handler if it is running. Returns true to the first caller only, which must then
   * report the task's outcome.
   */
  synchronized boolean abort() {
    if (isDecided) {
      return false;
    }
    isDecided = true;
    if (worker != null) {
      worker.interrupt();
    }
    return true;
  }
}
