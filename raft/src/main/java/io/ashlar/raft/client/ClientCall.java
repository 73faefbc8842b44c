package io.ashlar.raft.client;

import io.ashlar.raft.NoLeaderException;
import io.ashlar.raft.UnknownOutcomeException;
import io.ashlar.raft.wire.Reply;
import io.ashlar.raft.wire.Request;
import io.ashlar.resilience.DeadlineExceededException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The state of one request across all its attempts. Confined to the event loop, except for its
 * result.
 */
final class ClientCall implements Timeouts.Call {
  /** The estimated heap size of a call, excluding its request bytes. */
  private static final int OVERHEAD_BYTES = 128;

  /** How a command is treated in an overload. */
  enum Priority {
    /** It waits for its turn, and may be shed. */
    NORMAL,
    /** It is never shed, but must follow the commands that it ends. */
    RELEASE,
    /** It is never shed, and overtakes the client's backlog. */
    RENEWAL
  }

  final Request.Kind kind;
  final byte[] bytes;
  final CompletableFuture<byte @Nullable []> result = new CompletableFuture<>();
  final long startNanos;
  private final long timeoutNanos;
  private final LongSupplier ticker;

  Priority priority = Priority.NORMAL;

  /** The command's sequence number in its session, or 0 before the first attempt. */
  long sequence;

  /** The number of attempts that may have had an effect. */
  int inDoubtAttempts;

  /** For a membership change, the index of the membership on which it is based. */
  long basis;

  /**
   * Whether a final reply has shown that the group has used up the sequence number, so that the
   * command need not be sent again.
   */
  boolean isConsumed;

  /** Why the last attempt has failed. */
  String lastReason = "";

  /** Whether the latest response to an immediate query said that there is no result yet. */
  private boolean isPolling;

  /** When that response arrived. */
  private long polledAt;

  ClientCall(Request.Kind kind, byte[] bytes, long timeoutNanos, LongSupplier ticker) {
    this.ticker = ticker;
    this.startNanos = ticker.getAsLong();
    this.kind = kind;
    this.bytes = bytes;
    this.timeoutNanos = timeoutNanos;
  }

  long size() {
    return (long) bytes.length + OVERHEAD_BYTES;
  }

  /** Returns the kind of the next attempt. */
  Request.Kind nextKind() {
    return isPolling ? Request.Kind.QUERY : kind;
  }

  @Override
  public boolean isDone() {
    return result.isDone();
  }

  @Override
  public long timeoutNanos() {
    return timeoutNanos;
  }

  /**
   * Completes the call if the reply is final. Otherwise records the failed attempt, and returns
   * false.
   */
  boolean tryFinish(Reply reply) {
    isPolling = kind == Request.Kind.IMMEDIATE_QUERY && reply.status() == Reply.Status.PENDING;
    if (isPolling) {
      polledAt = ticker.getAsLong();
      return false;
    }
    switch (reply.status()) {
      case OK -> result.complete(reply.bytes());
      case PENDING -> result.complete(null);
      case REJECTED -> result.completeExceptionally(new IllegalArgumentException(reply.reason()));
      case LOST ->
          result.completeExceptionally(
              new UnknownOutcomeException("the command was applied once, but " + reply.reason()));
      default -> {
        boolean hadNoEffect = reply.status() != Reply.Status.UNKNOWN;
        inDoubtAttempts -= hadNoEffect ? 1 : 0;
        lastReason = reply.reason();
        if (kind == Request.Kind.CHANGE && reply.index() != Reply.NO_INDEX) {
          basis = reply.index();
          // The leader names a basis only if no attempt can have had an effect.
          inDoubtAttempts = 0;
        }
        return false;
      }
    }
    return true;
  }

  private boolean maybeExecuted() {
    return inDoubtAttempts > 0 && (kind == Request.Kind.SESSION || kind == Request.Kind.CHANGE);
  }

  /** Completes the result in the event loop, because the application has no stages on it. */
  @Override
  public Runnable expire(String situation) {
    // A healthy member responds to each poll within POLL_NANOS. After a longer silence, we report
    // that the group is unavailable rather than that the query has no result.
    boolean isHeld = isPolling && ticker.getAsLong() - polledAt < Caller.POLL_NANOS;
    result.completeExceptionally(isHeld ? endOfLongPoll() : unavailability(situation));
    return () -> {};
  }

  private RuntimeException endOfLongPoll() {
    return new DeadlineExceededException(
        "raft",
        "the state machine had no result for the query within %d ms"
            .formatted(TimeUnit.NANOSECONDS.toMillis(timeoutNanos)));
  }

  private RuntimeException unavailability(String situation) {
    String text =
        "no result within %d ms; the request %s. %s%s"
            .formatted(
                TimeUnit.NANOSECONDS.toMillis(timeoutNanos),
                maybeExecuted() ? "may still take effect" : "had no effect",
                lastReason.isEmpty() ? "" : "Last response: " + lastReason + ". ",
                situation);
    return maybeExecuted() ? new UnknownOutcomeException(text) : new NoLeaderException(text);
  }

  /** Fails the call because its group cannot be used. */
  void fail(String reason) {
    result.completeExceptionally(
        maybeExecuted() ? new UnknownOutcomeException(reason) : new NoLeaderException(reason));
  }

  /** Fails a command that has had no effect, because the latest success took this long. */
  void shed(long latencyNanos) {
    fail(
        "the group is overloaded: commands take "
            + TimeUnit.NANOSECONDS.toMillis(latencyNanos)
            + " ms, and this one has a timeout of "
            + TimeUnit.NANOSECONDS.toMillis(timeoutNanos)
            + " ms; the request had no effect");
  }

  /** Fails the call because its client has ended. */
  void abort(String reason) {
    result.completeExceptionally(
        maybeExecuted()
            ? new UnknownOutcomeException(reason + "; the request may still take effect")
            : new IllegalStateException(reason));
  }
}
