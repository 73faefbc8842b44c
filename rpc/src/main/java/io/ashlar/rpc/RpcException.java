package io.ashlar.rpc;

import io.ashlar.network.Addresses;
import io.ashlar.network.codec.CompactCodec;
import io.ashlar.resilience.Outcome;
import io.ashlar.resilience.ResilienceException;
import io.ashlar.resilience.limiter.RateLimitedException;
import io.ashlar.rpc.call.Attempt;
import io.ashlar.rpc.call.Failure;
import io.ashlar.rpc.call.HeldBackException;
import io.ashlar.rpc.wire.StatusCodes;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The failure of a remote call.
 *
 * <p>A handler throws one to send its caller a specific status code, a reason and an optional
 * detail:
 *
 * <pre>{@code
 * throw new RpcException(StatusCode.NOT_FOUND, "no item " + id, new MissingItem(id));
 * }</pre>
 *
 * <p>The caller gets an exception with the same code, reason and detail, plus client-side
 * information: the server, the number of attempts and the time spent.
 *
 * <p>The cause is a {@link java.util.concurrent.CancellationException} if the call ended because
 * the handler that made it was cancelled, or because an inherited deadline passed. It is not after
 * the method's own timeout. A cache uses that difference to let another caller take over a shared
 * load. The cause is a {@link RateLimitedException} if a {@linkplain #retryAfter rate limit} of the
 * handler has rejected the call.
 */
public final class RpcException extends ResilienceException {
  private static final long serialVersionUID = 1L;

  /** The kind of failure. */
  private final StatusCode code;

  /** The explanation. */
  private final String reason;

  private final transient @Nullable Object ownDetail;
  private final transient @Nullable Failure received;

  /** The server of the last attempt, or null. */
  private final @Nullable InetSocketAddress server;

  /** The number of attempts; 0 in the exception of a handler. */
  private final int attempts;

  /** The time since the beginning of the first attempt. */
  private final long elapsedNanos;

  /** The number of messages of a stream that were delivered. */
  private final long messages;

  /** Whether the method may be executed twice. */
  private final boolean idempotent;

  /** Whether an argument is a stream. */
  private final boolean hasSource;

  /**
   * Creates an exception for a handler to throw.
   *
   * @param code the kind of failure
   * @param reason explains the failure to the caller; may be null
   */
  public RpcException(StatusCode code, @Nullable String reason) {
    this(code, reason, null);
  }

  /**
   * Creates an exception with a structured detail, for a handler to throw.
   *
   * @param code the kind of failure
   * @param reason explains it to the caller; may be null
   * @param detail a record or another value that {@link CompactCodec} can encode without
   *     converters, or null; all of its fields are sent
   */
  public RpcException(StatusCode code, @Nullable String reason, @Nullable Object detail) {
    super(code + (reason == null ? "" : ": " + reason), null, true);
    this.code = Objects.requireNonNull(code, "code");
    this.reason = reason == null ? "no reason given" : reason;
    this.ownDetail = detail;
    this.received = null;
    this.server = null;
    this.attempts = 0;
    this.elapsedNanos = 0;
    this.messages = 0;
    this.idempotent = false;
    this.hasSource = false;
  }

  /**
   * Creates the exception that a caller receives. Only this module can name the parameter types.
   *
   * @param failure what the server or the connection has reported
   * @param attempt the last attempt
   * @param stackTrace whether to fill in the stack trace
   */
  @SuppressWarnings("exports")
  public RpcException(Failure failure, Attempt attempt, boolean stackTrace) {
    super(describe(failure, attempt), causeOf(failure, attempt), stackTrace);
    this.code = failure.code();
    this.reason = failure.message();
    this.ownDetail = null;
    this.received = failure;
    this.server = attempt.server();
    this.attempts = attempt.number();
    this.elapsedNanos = attempt.elapsedNanos();
    this.messages = Math.max(attempt.messages(), 0);
    this.idempotent = attempt.idempotent();
    this.hasSource = attempt.hasSource();
  }

  private static @Nullable Throwable causeOf(Failure failure, Attempt attempt) {
    OptionalLong delay = failure.retryAfterNanos();
    return delay.isPresent()
        ? new RateLimitedException(attempt.method(), /* permits= */ 1, delay.getAsLong())
        : failure.cause();
  }

  private static String describe(Failure failure, Attempt attempt) {
    StringBuilder text = new StringBuilder();
    text.append(failure.code()).append(": ").append(failure.message());
    text.append(" (").append(attempt.method());
    InetSocketAddress address = attempt.server();
    if (address != null) {
      text.append(" at ").append(Addresses.format(address));
    }
    text.append(", attempt ").append(attempt.number());
    text.append(", after ").append(attempt.elapsedNanos() / 1_000_000).append(" ms");
    if (attempt.messages() >= 0) {
      text.append(" and ").append(attempt.messages()).append(" messages");
    }
    if (failure.maybeExecuted() && failure.code() == StatusCode.UNAVAILABLE) {
      text.append(", maybe executed");
    }
    return text.append(')').toString();
  }

  /**
   * Returns the kind of failure.
   *
   * @return the code
   */
  public StatusCode code() {
    return code;
  }

  /**
   * Returns the reason alone, without the context that the exception message adds.
   *
   * @return the reason
   */
  public String reason() {
    return reason;
  }

  /**
   * Returns the detail that the handler has added.
   *
   * @param type the class of the detail, which both sides know
   * @param <T> the class
   * @return the detail, or empty if there is none or its class has a different simple name
   * @throws io.ashlar.network.bytes.CodecException if the class differs from the server's
   */
  public <T> Optional<T> detail(Class<T> type) {
    if (received == null) {
      return type.isInstance(ownDetail) ? Optional.of(type.cast(ownDetail)) : Optional.empty();
    }
    byte[] detail = received.detail();
    return detail == null || !type.getSimpleName().equals(received.detailType())
        ? Optional.empty()
        : Optional.ofNullable(
            Failure.readDescribed(CompactCodec.ofDefaults().format(type), detail));
  }

  /**
   * Returns the delay of a rate limit, if the handler has thrown a {@link RateLimitedException}.
   * Such a failure has the code {@code RESOURCE_EXHAUSTED}, but comes from a working server. It is
   * not retried, and no circuit breaker counts it.
   *
   * @return the time from the rejection until a permit is free, or empty for any other failure
   */
  public Optional<Duration> retryAfter() {
    return getCause() instanceof RateLimitedException limit && code == StatusCode.RESOURCE_EXHAUSTED
        ? Optional.of(limit.retryAfter())
        : Optional.empty();
  }

  /**
   * Returns the server that the last attempt went to.
   *
   * @return its address, or null if there was no connection
   */
  public @Nullable InetSocketAddress server() {
    return server;
  }

  /** {@return the number of attempts, at least 1 in an exception that a caller gets} */
  public int attempts() {
    return attempts;
  }

  /**
   * Returns how long the caller has waited.
   *
   * @return the time since the beginning of the first attempt
   */
  public Duration elapsed() {
    return Duration.ofNanos(elapsedNanos);
  }

  /**
   * {@return how many messages a stream had delivered when it broke, so that the receiver can
   * resume after them; 0 for a call that receives no stream}
   */
  public long messagesReceived() {
    return messages;
  }

  /**
   * Returns whether the handler may have run.
   *
   * @return false only if it certainly has not
   */
  @Override
  public boolean maybeExecuted() {
    return received == null || received.maybeExecuted();
  }

  /**
   * Returns whether another attempt may succeed and can do no harm: the server was unavailable or
   * overloaded, and the call has not reached its handler or is {@linkplain Idempotent idempotent}.
   *
   * @return whether the client retries such a unary call itself, while it has attempts left
   */
  public boolean isRepeatable() {
    return received != null
        && !hasSource
        && !received.isRateLimit()
        && (code == StatusCode.UNAVAILABLE || code == StatusCode.RESOURCE_EXHAUSTED)
        && (idempotent || !received.maybeExecuted());
  }

  /**
   * Returns whether a retry around the client may send the call again: it {@linkplain #isRepeatable
   * is repeatable}, or it timed out and is idempotent or was never sent. A call that sends a stream
   * is never retryable, because its source may have been consumed.
   */
  @Override
  public boolean isRetryable() {
    return isRepeatable()
        || (code == StatusCode.DEADLINE_EXCEEDED && !hasSource && (idempotent || !maybeExecuted()));
  }

  /**
   * Returns how this failure counts toward the server's health. Rejecting an invalid request, or
   * one above a rate limit, does not count against the server.
   */
  @Override
  public Outcome outcome() {
    Outcome outcome = serverOutcome();
    return outcome == Outcome.SUCCESS ? Outcome.NONE : outcome;
  }

  /** Returns whether a working server has rejected the request. */
  @Override
  public boolean isErrorReply() {
    return serverOutcome() == Outcome.SUCCESS;
  }

  private Outcome serverOutcome() {
    if (getCause() instanceof HeldBackException) {
      return Outcome.NONE;
    }
    return retryAfter().isPresent() ? Outcome.SUCCESS : StatusCodes.outcomeOf(code);
  }
}
