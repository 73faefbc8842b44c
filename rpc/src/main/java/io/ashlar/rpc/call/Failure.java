package io.ashlar.rpc.call;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import io.ashlar.network.codec.Format;
import io.ashlar.resilience.Outcome;
import io.ashlar.rpc.StatusCode;
import io.ashlar.rpc.wire.StatusCodes;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Describes why a call failed, in the form that is sent to the other side.
 *
 * @param code the reason
 * @param message explains it
 * @param maybeExecuted whether the handler may have run
 * @param detailType the simple name of the detail's class, or null
 * @param detail the description of the detail and its value, or null
 * @param cause what this side has seen, or null; never sent
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record Failure(
    StatusCode code,
    String message,
    boolean maybeExecuted,
    @Nullable String detailType,
    byte @Nullable [] detail,
    @Nullable Throwable cause) {
  private static final int MAX_MESSAGE = 4_096;

  /**
   * Limits the bytes of the detail, so that a failure with its message and metadata fits in a
   * frame.
   */
  private static final int MAX_DETAIL = 20_000;

  /**
   * The type of a rate limit's detail, which is its delay. No class has such a name, so a client
   * that does not know it sees a failure without a detail.
   */
  private static final String RATE_LIMIT = "retry after";

  /** The deadline has passed after the request was sent, or perhaps sent. */
  public static final Failure NO_RESPONSE =
      new Failure(StatusCode.DEADLINE_EXCEEDED, "no response in time", true, null, null, null);

  /** The deadline has passed before the connection had capacity for the request. */
  public static final Failure NEVER_SENT =
      rejected(
          StatusCode.DEADLINE_EXCEEDED,
          "never sent, because the connection had no capacity for the call in time");

  /** The deadline passed while the client was pinging an idle connection before using it. */
  public static final Failure UNCHECKED =
      rejected(
          StatusCode.DEADLINE_EXCEEDED,
          "never sent, because the server has not responded to a ping after an idle period");

  /** The client was closed after the request was sent. */
  public static final Failure CLOSED =
      new Failure(StatusCode.CANCELLED, "the client was closed", true, null, null, null);

  /** The caller has cancelled the future of the call, or completed it in another way. */
  public static final Failure ABANDONED =
      new Failure(StatusCode.CANCELLED, "cancelled by the caller", true, null, null, null);

  /** The thread of a blocking call was interrupted. */
  public static final Failure INTERRUPTED =
      new Failure(StatusCode.CANCELLED, "interrupted", true, null, null, null);

  /** The server has no memory for the messages of a call. */
  public static final Failure OVER_BUDGET =
      of(
          StatusCode.RESOURCE_EXHAUSTED,
          "the buffered messages have reached maxBufferedBytes of the server",
          null);

  /** Returns the failure of a stream that has made no progress for its idle timeout. */
  public static Failure idle(long nanos) {
    return of(
        StatusCode.DEADLINE_EXCEEDED,
        "no message was sent or consumed for "
            + Duration.ofNanos(nanos)
            + "; see streamIdleTimeout of the client",
        null);
  }

  /** Returns the failure of a call that a rate limiter in its handler has rejected. */
  public static Failure rateLimited(String method, long retryAfterNanos) {
    String delay =
        retryAfterNanos == Long.MAX_VALUE ? "never" : Duration.ofNanos(retryAfterNanos).toString();
    return new Failure(
        StatusCode.RESOURCE_EXHAUSTED,
        "a rate limit of " + method + " rejected the call, retryAfter=" + delay,
        true,
        RATE_LIMIT,
        ByteBuffer.allocate(Long.BYTES).putLong(retryAfterNanos).array(),
        null);
  }

  /** Returns the nanoseconds until a rate limit has a permit, or empty for any other failure. */
  public OptionalLong retryAfterNanos() {
    return code == StatusCode.RESOURCE_EXHAUSTED
            && RATE_LIMIT.equals(detailType)
            && detail != null
            && detail.length >= Long.BYTES
        ? OptionalLong.of(Math.max(0, ByteBuffer.wrap(detail).getLong()))
        : OptionalLong.empty();
  }

  public boolean isRateLimit() {
    return retryAfterNanos().isPresent();
  }

  /** Returns what this failure says about the server. One that enforces a rate limit is working. */
  public Outcome outcome() {
    if (cause instanceof HeldBackException) {
      return Outcome.NONE;
    }
    return isRateLimit() ? Outcome.SUCCESS : StatusCodes.outcomeOf(code);
  }

  /** Returns a failure for a call whose handler has not run. */
  public static Failure rejected(StatusCode code, String message) {
    return new Failure(code, message, false, null, null, null);
  }

  public static Failure lost(boolean maybeExecuted, String message, @Nullable Throwable cause) {
    return new Failure(StatusCode.UNAVAILABLE, message, maybeExecuted, null, null, cause);
  }

  /** Returns a failure for a call whose handler may have run. */
  public static Failure of(StatusCode code, String message, @Nullable Throwable cause) {
    return new Failure(code, message, true, null, null, cause);
  }

  /**
   * Encodes a value after its type description. Details are rare, so the description is sent each
   * time.
   */
  public static <T> byte[] describedValue(Format<T> format, T value) {
    ByteOutput out = new ByteOutput(128);
    out.writeArray(format.description());
    format.write(value, out);
    if (out.size() > MAX_DETAIL) {
      throw new CodecException(
          "the detail has " + out.size() + " bytes, the maximum is " + MAX_DETAIL);
    }
    return out.toByteArray();
  }

  public static <T> @Nullable T readDescribed(Format<T> format, byte[] bytes) {
    ByteInput in = new ByteInput(bytes, 0, bytes.length);
    return format.decoderOf(Objects.requireNonNullElse(in.readArray(), new byte[0])).read(in);
  }

  /** Returns what the caller learns instead if the request was never sent. */
  public Failure neverSent() {
    return code == StatusCode.DEADLINE_EXCEEDED ? NEVER_SENT : notExecuted();
  }

  /** Returns the same failure for a call that has not reached its handler. */
  public Failure notExecuted() {
    return new Failure(code, message, false, detailType, detail, cause);
  }

  public Failure withCause(Throwable cause) {
    return new Failure(code, message, maybeExecuted, detailType, detail, cause);
  }

  /** Returns only the part that {@link #write} sends, whose size is limited. */
  public Failure asSent() {
    return new Failure(code, shortMessage(), maybeExecuted, detailType, detail, null);
  }

  private String shortMessage() {
    return message.length() <= MAX_MESSAGE ? message : message.substring(0, MAX_MESSAGE);
  }

  public boolean isUnexpected() {
    return cause != null && (code == StatusCode.UNKNOWN || code == StatusCode.INTERNAL);
  }

  public void write(ByteOutput out) {
    out.writeByte(StatusCodes.numberOf(code));
    out.writeText(shortMessage());
    if (detailType != null && detail != null) {
      out.writeText(detailType);
      out.writeBytes(detail, 0, detail.length);
    }
  }

  public static Failure read(ByteInput in, boolean maybeExecuted) {
    StatusCode code = StatusCodes.of(in.readByte());
    String message = in.readText();
    String type = in.remaining() > 0 ? in.readText() : null;
    if (message == null) {
      throw new CodecException("a failure frame has no message");
    }
    byte[] detail = null;
    if (type != null) {
      detail = new byte[in.remaining()];
      System.arraycopy(in.array(), in.position(), detail, 0, detail.length);
      in.skip(detail.length);
    }
    return new Failure(code, message, maybeExecuted, type, detail, null);
  }
}
