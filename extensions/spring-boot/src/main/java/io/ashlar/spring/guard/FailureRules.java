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
 * fallback. A class that the user has named overrules the built-in lists of client errors and
 * mistakes.
 */
final class FailureRules {
  /** These are named by strings, because their libraries are optional. */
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

  /** These say nothing about the service, so guards never ask about them. */
  private static final List<Class<?>> NEVER_JUDGED =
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
    ignored = checked(properties.ignoreExceptions(), section, "ignore-exceptions");
    retried = judged(properties.retryOn(), section, "retry-on");
    recorded = judged(properties.recordOn(), section, "record-on");
  }

  private static List<Class<?>> checked(List<Class<?>> types, Section section, String property) {
    for (Class<?> type : types) {
      if (!Throwable.class.isAssignableFrom(type)) {
        throw section.invalid(property, type.getName(), "is no exception");
      }
    }
    return types;
  }

  private static List<Class<?>> judged(List<Class<?>> types, Section section, String property) {
    for (Class<?> type : checked(types, section, property)) {
      if (NEVER_JUDGED.stream().anyMatch(never -> never.isAssignableFrom(type))) {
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
          || namesTimeout(failure);
    }
    if (failure instanceof Error || (kind.outcome().isFailure() && !kind.retryable())) {
      return retried.contains(failure.getClass()); // It is not safe to retry, unless named exactly.
    }
    return failure instanceof RetryHint
        || (retried.isEmpty()
            ? kind.retryable() && !isMistake(failure)
            : isListed(failure, retried));
  }

  /**
   * An attempt that has timed out may have had its effect, so even a listed superclass such as
   * Exception does not retry it. Nor does a listed wrapper that also carries other failures.
   */
  private boolean namesTimeout(Throwable failure) {
    return retried.stream()
        .filter(type -> type.getSimpleName().matches(".*Time(out|dOut|Limit).*"))
        .anyMatch(type ->
            Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .anyMatch(type::isInstance));
  }

  /** The timeouts of drivers have no common supertype, and must not be retried by default. */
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
        && (failure instanceof RetryHint || (recorded.isEmpty() && !isMistake(failure)));
  }

  /** Returns whether an exception says nothing about the service. */
  boolean ignores(Throwable failure) {
    return isListed(failure, ignored) || (isMistake(failure) && !isNamed(failure));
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
      // Both are the user's word, so the more specific one wins.
      return !isListed(failure, ignored)
          || ignored.stream().anyMatch(type -> type.isAssignableFrom(declared));
    }
    FailureKind kind = FailureKind.of(failure);
    return !ignores(failure)
        && (kind.outcome().isFailure()
            || !kind.maybeExecuted()
            || failure instanceof CallAbandonedException
            || isNamed(failure));
  }

  private boolean isNamed(Throwable failure) {
    return isListed(failure, retried) || isListed(failure, recorded);
  }

  private static boolean isListed(Throwable failure, List<Class<?>> types) {
    return types.stream()
        .anyMatch(type ->
            type.isInstance(failure)
                || type.isInstance(unwrap(failure))
                || (type == TimeoutException.class && Outcome.of(failure) == Outcome.TIMEOUT));
  }

  private static boolean isMistake(Throwable failure) {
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
