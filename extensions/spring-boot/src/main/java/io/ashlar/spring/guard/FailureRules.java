package io.ashlar.spring.guard;

import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.CallRejectedException;
import io.ashlar.resilience.FailureKind;
import io.ashlar.resilience.Outcome;
import io.ashlar.spring.config.Section;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which exceptions of a guard are retried, count against its circuit, and reach its
 * fallback. An exception class that the user has configured overrides the built-in lists of client
 * errors and caller mistakes.
 */
final class FailureRules {
  /**
   * The exceptions that indicate a caller's mistake. They are listed by name, because their
   * libraries are optional.
   */
  private static final Set<String> CALLER_MISTAKES =
      Set.of(
          "java.lang.IllegalArgumentException",
          "jakarta.persistence.EntityNotFoundException",
          "jakarta.validation.ValidationException",
          "org.springframework.dao.DataIntegrityViolationException",
          "org.springframework.dao.EmptyResultDataAccessException",
          "org.springframework.security.access.AccessDeniedException",
          "org.springframework.security.authentication.AuthenticationCredentialsNotFoundException",
          "org.springframework.security.authentication.BadCredentialsException",
          "org.springframework.validation.BindException",
          "org.springframework.validation.method.MethodValidationException");

  /**
   * Rejections and cancellations. They say nothing about the service's health, so they are never
   * retried or recorded, and the user may not list them.
   */
  private static final List<Class<?>> NEVER_CLASSIFIED =
      List.of(
          CallRejectedException.class,
          CallAbandonedException.class,
          InterruptedException.class,
          CancellationException.class);

  private static final int MAX_CAUSES = 16;

  private final List<Class<?>> ignored;
  private final List<Class<?>> retried;
  private final List<Class<?>> recorded;

  FailureRules(GuardProperties properties, Section section) {
    ignored = requireThrowables(properties.ignoreExceptions(), section, "ignore-exceptions");
    retried = requireClassifiable(properties.retryOn(), section, "retry-on");
    recorded = requireClassifiable(properties.recordOn(), section, "record-on");
  }

  private static List<Class<?>> requireThrowables(
      List<Class<?>> types, Section section, String property) {
    for (Class<?> type : types) {
      if (!Throwable.class.isAssignableFrom(type)) {
        throw section.invalid(property, type.getName(), "is no exception");
      }
    }
    return types;
  }

  private static List<Class<?>> requireClassifiable(
      List<Class<?>> types, Section section, String property) {
    for (Class<?> type : requireThrowables(types, section, property)) {
      if (NEVER_CLASSIFIED.stream().anyMatch(never -> never.isAssignableFrom(type))) {
        throw section.invalid(
            property,
            type.getName(),
            "has no effect, because rejected and cancelled calls are neither retried nor counted; remove it, and set max-wait to wait for a permit");
      }
    }
    return types;
  }

  boolean retries(Throwable failure) {
    FailureKind kind = FailureKind.of(failure);
    if (isListed(failure, ignored)) {
      return false;
    }
    if (kind.outcome() == Outcome.TIMEOUT && kind.maybeExecuted()) {
      return (kind.retryable() && retried.contains(TimeoutException.class))
          || isListedAsTimeout(failure);
    }
    if (failure instanceof Error || (kind.outcome().isFailure() && !kind.retryable())) {
      return retried.contains(failure.getClass()); // It is not safe to retry, unless named exactly.
    }
    return failure instanceof RetryHint
        || (retried.isEmpty()
            ? kind.retryable() && !isCallerMistake(failure)
            : isListed(failure, retried));
  }

  /**
   * Returns whether {@code retry-on} lists a timeout class that matches the failure or one of its
   * causes. An attempt that timed out may have taken effect, so listing a superclass such as {@code
   * Exception}, or a wrapper that also carries other failures, is not enough to retry it.
   */
  private boolean isListedAsTimeout(Throwable failure) {
    return retried.stream()
        .filter(type -> type.getSimpleName().matches(".*Time(out|dOut|Limit).*"))
        .anyMatch(type ->
            Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .anyMatch(type::isInstance));
  }

  /**
   * Returns {@code TIMED_OUT} for a driver's timeout, which must not be retried by default, and
   * null otherwise. These exceptions have no common supertype, so they are recognized by name.
   */
  static @Nullable FailureKind timeoutOfADriver(Throwable failure) {
    return classNamesOf(failure)
            .anyMatch(name -> name.matches(".*(Timeout(Cancellation)?|TimedOut)Exception"))
        ? FailureKind.TIMED_OUT
        : null;
  }

  /** Returns whether an exception that is not {@linkplain #ignores ignored} counts as a failure. */
  boolean records(Throwable failure) {
    Outcome outcome = Outcome.of(failure);
    if (outcome == Outcome.TIMEOUT || isListed(failure, recorded)) {
      return true;
    }
    return outcome == Outcome.FAILURE
        && (failure instanceof RetryHint || (recorded.isEmpty() && !isCallerMistake(failure)));
  }

  /** Returns whether an exception says nothing about the service. */
  boolean ignores(Throwable failure) {
    return isListed(failure, ignored)
        || (isCallerMistake(failure) && !isInRetryOnOrRecordOn(failure));
  }

  /**
   * Returns whether an exception goes to a fallback.
   *
   * @param declared the exception class in the fallback's signature, or null if it has none
   */
  boolean fallsBack(Throwable failure, @Nullable Class<?> declared) {
    if (failure instanceof Error) {
      return declared != null && Error.class.isAssignableFrom(declared);
    }
    if (declared != null) {
      // If both the fallback's signature and ignore-exceptions match, the more specific class wins.
      // The fallback wins a tie.
      return !isListed(failure, ignored)
          || ignored.stream().anyMatch(type -> type.isAssignableFrom(declared));
    }
    FailureKind kind = FailureKind.of(failure);
    return !ignores(failure)
        && (kind.outcome().isFailure()
            || !kind.maybeExecuted()
            || failure instanceof CallAbandonedException
            || isInRetryOnOrRecordOn(failure));
  }

  private boolean isInRetryOnOrRecordOn(Throwable failure) {
    return isListed(failure, retried) || isListed(failure, recorded);
  }

  private static boolean isListed(Throwable failure, List<Class<?>> types) {
    return types.stream()
        .anyMatch(type ->
            type.isInstance(failure)
                || type.isInstance(unwrap(failure))
                || (type == TimeoutException.class && Outcome.of(failure) == Outcome.TIMEOUT));
  }

  private static boolean isCallerMistake(Throwable failure) {
    return classNamesOf(unwrap(failure)).anyMatch(CALLER_MISTAKES::contains);
  }

  static Stream<String> classNamesOf(Throwable failure) {
    return Stream.<Class<?>>iterate(failure.getClass(), Objects::nonNull, Class::getSuperclass)
        .map(Class::getName);
  }

  private static Throwable unwrap(Throwable failure) {
    Throwable cause = failure.getCause();
    return cause != null && failure instanceof CompletionException ? unwrap(cause) : failure;
  }
}
