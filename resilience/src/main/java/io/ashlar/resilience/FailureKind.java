package io.ashlar.resilience;

import java.io.InterruptedIOException;
import java.nio.channels.ClosedByInterruptException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Classifies a failed call: whether the service is at fault, whether the call can be retried, and
 * whether it may have taken effect. All guards, the load balancer and the rpc server use this one
 * classification.
 *
 * <p>The exceptions of other libraries are classified by their JDK superclasses and their causes.
 * You can override that for one guard with its predicate, or for all guards with {@link #register}:
 *
 * <pre>{@code
 * FailureKind.register(
 *     HttpStatusException.class, e -> e.status() < 500 ? FailureKind.APPLICATION_ERROR : null);
 * }</pre>
 *
 * @param outcome whether it counts against the service; never {@link Outcome#SUCCESS}
 * @param retryable whether the call is retried by default
 * @param maybeExecuted whether the operation may have taken effect
 * @param errorReply whether the service has responded with an error that does not count against it
 */
public record FailureKind(
    Outcome outcome, boolean retryable, boolean maybeExecuted, boolean errorReply) {
  /** The service failed. This is the default for unrecognized exceptions. */
  public static final FailureKind FAILED =
      new FailureKind(Outcome.FAILURE, /* retryable= */ true, /* maybeExecuted= */ true);

  /** The service did not respond in time. */
  public static final FailureKind TIMED_OUT =
      new FailureKind(Outcome.TIMEOUT, /* retryable= */ true, /* maybeExecuted= */ true);

  /** The service could not take the call, and has not executed it. */
  public static final FailureKind UNAVAILABLE =
      new FailureKind(Outcome.FAILURE, /* retryable= */ true, /* maybeExecuted= */ false);

  /** The service failed and may have executed the call, so it is not safe to retry. */
  public static final FailureKind UNCERTAIN =
      new FailureKind(Outcome.FAILURE, /* retryable= */ false, /* maybeExecuted= */ true);

  /** The call was not made, for a reason on the caller's side. */
  public static final FailureKind REJECTED =
      new FailureKind(Outcome.NONE, /* retryable= */ false, /* maybeExecuted= */ false);

  /** The caller stopped waiting. */
  public static final FailureKind ABANDONED =
      new FailureKind(Outcome.NONE, /* retryable= */ false, /* maybeExecuted= */ true);

  /**
   * The service works and has responded with an error, such as "not found". Guards treat it like
   * {@link #ABANDONED}, but a load balancer prefers the endpoints that return fewer of these
   * errors.
   */
  public static final FailureKind APPLICATION_ERROR =
      new FailureKind(
          Outcome.NONE, /* retryable= */ false, /* maybeExecuted= */ true, /* errorReply= */ true);

  private static final int MAX_CAUSES = 32;

  /** The registered rules, with the most recently registered one first. */
  private static final List<Rule<?>> RULES = new CopyOnWriteArrayList<>();

  /**
   * Creates a failure kind.
   *
   * @param outcome whether it counts against the service
   * @param retryable whether the call is retried by default
   * @param maybeExecuted whether the operation may have taken effect
   * @param errorReply whether the service has responded with an error that does not count against
   *     it
   * @throws IllegalArgumentException if the outcome is a success, or {@link Outcome#NONE} and
   *     retryable
   */
  public FailureKind {
    if (!outcome.isFailure() && (retryable || outcome == Outcome.SUCCESS)) {
      throw new IllegalArgumentException(
          "outcome=" + outcome + ", retryable=" + retryable + ", must be FAILURE or TIMEOUT");
    }
  }

  /**
   * Creates a failure kind that is not an error reply.
   *
   * @param outcome whether it counts against the service
   * @param retryable whether the call is retried by default
   * @param maybeExecuted whether the operation may have taken effect
   * @throws IllegalArgumentException if the outcome is a success, or {@link Outcome#NONE} and
   *     retryable
   */
  public FailureKind(Outcome outcome, boolean retryable, boolean maybeExecuted) {
    this(outcome, retryable, maybeExecuted, /* errorReply= */ false);
  }

  /**
   * Classifies an exception. The method walks the cause chain, starting with the exception itself,
   * and uses the first exception that it recognizes:
   *
   * <ul>
   *   <li>a {@link ResilienceException} classifies itself;
   *   <li>then the {@linkplain #register registered} rules apply;
   *   <li>{@link #TIMED_OUT} for a {@link TimeoutException}, and for an {@link
   *       InterruptedIOException}, unless the thread is interrupted;
   *   <li>{@link #REJECTED} for a {@link RejectedExecutionException};
   *   <li>{@link #ABANDONED} for an {@link InterruptedException}, a {@link
   *       ClosedByInterruptException}, a {@link CancellationException} and a {@code
   *       VirtualMachineError}.
   * </ul>
   *
   * <p>All other exceptions are {@link #FAILED}, except in a thread whose interrupt flag is set.
   * There they are {@link #ABANDONED}, because many drivers turn an interrupt into an exception of
   * their own.
   *
   * @param failure the exception
   * @return its kind
   */
  public static FailureKind of(Throwable failure) {
    Throwable cause = failure;
    for (int i = 0; i < MAX_CAUSES && cause != null; i++) {
      FailureKind known = known(cause);
      if (known != null) {
        return known;
      }
      cause = cause.getCause();
    }
    return Thread.currentThread().isInterrupted() ? ABANDONED : FAILED;
  }

  private static @Nullable FailureKind known(Throwable failure) {
    if (failure instanceof ResilienceException own) {
      Outcome outcome = own.outcome();
      return new FailureKind(
          outcome.isFailure() ? outcome : Outcome.NONE,
          outcome.isFailure() && own.isRetryable(),
          own.maybeExecuted(),
          own.isErrorReply());
    }
    for (Rule<?> rule : RULES) {
      FailureKind kind = rule.apply(failure);
      if (kind != null) {
        return kind;
      }
    }
    return ofJdk(failure);
  }

  private static @Nullable FailureKind ofJdk(Throwable failure) {
    if (failure instanceof TimeoutException) {
      return TIMED_OUT;
    }
    if (failure instanceof RejectedExecutionException) {
      return REJECTED;
    }
    if (failure instanceof InterruptedException
        || failure instanceof CancellationException
        || failure instanceof ClosedByInterruptException
        || failure instanceof VirtualMachineError) {
      return ABANDONED;
    }
    if (failure instanceof InterruptedIOException) {
      return Thread.currentThread().isInterrupted() ? ABANDONED : TIMED_OUT;
    }
    return null;
  }

  /**
   * Classifies the exceptions of a class and its subclasses, for all guards of this JVM. Later
   * rules take precedence over earlier ones. No rule applies to a {@link ResilienceException}, so a
   * guard's own rejections never count against a service.
   *
   * @param type the class
   * @param rule returns the kind, or null to leave the exception to other rules; if it throws, that
   *     is logged and counts as null
   * @param <E> the class
   * @return the registration, which lasts until it is closed
   */
  public static <E extends Throwable> Registration register(
      Class<E> type, Function<? super E, @Nullable FailureKind> rule) {
    Rule<E> added = new Rule<>(Objects.requireNonNull(type), Objects.requireNonNull(rule));
    RULES.add(0, added);
    return added;
  }

  /** A rule that is in effect. */
  public sealed interface Registration extends AutoCloseable {
    /** Removes the rule. Idempotent. */
    @Override
    void close();
  }

  private static final class Rule<E extends Throwable> implements Registration {
    private final Class<E> type;
    private final Function<? super E, @Nullable FailureKind> function;

    Rule(Class<E> type, Function<? super E, @Nullable FailureKind> function) {
      this.type = type;
      this.function = function;
    }

    @Nullable FailureKind apply(Throwable failure) {
      try {
        return type.isInstance(failure) ? function.apply(type.cast(failure)) : null;
      } catch (Throwable broken) {
        LoggerFactory.getLogger(FailureKind.class).warn("the rule for {} failed", type, broken);
        return null;
      }
    }

    @Override
    public void close() {
      RULES.remove(this);
    }
  }
}
