package io.ashlar.spring.guard;

import io.ashlar.resilience.FailureKind;
import io.ashlar.resilience.Outcome;
import io.ashlar.spring.config.Section;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which exceptions of a guard are retried, count against its circuit, and reach its
 * fallback.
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

  private final List<Class<?>> ignored;
  private final List<Class<?>> retried;
  private final List<Class<?>> recorded;

  FailureRules(GuardProperties properties, Section section) {
    ignored = checked(properties.ignoreExceptions(), section, "ignore-exceptions");
    retried = checked(properties.retryOn(), section, "retry-on");
    recorded = checked(properties.recordOn(), section, "record-on");
  }

  private static List<Class<?>> checked(List<Class<?>> types, Section section, String property) {
    for (Class<?> type : types) {
      if (!Throwable.class.isAssignableFrom(type)) {
        throw section.invalid(property, type.getName(), "is no exception");
      }
    }
    return types;
  }

  /**
   * An attempt that has timed out may have had its effect, so even a listed superclass such as
   * Exception does not retry it. Nor does a listed wrapper that also carries other failures.
   */
  boolean retries(Throwable failure) {
    FailureKind kind = FailureKind.of(failure);
    if (!(failure instanceof Exception) || !kind.retryable() || ignores(failure)) {

      return false;
    }
    if (kind.outcome() == Outcome.TIMEOUT && kind.maybeExecuted()) {
      return retried.contains(TimeoutException.class)
          || (retried.contains(failure.getClass())
              && failure.getClass().getSimpleName().matches(".*Time(out|Limit).*"));
    }
    return failure instanceof RetryHint
        || (retried.isEmpty() ? !isMistake(failure) : isListed(failure, retried));
  }

  /** The timeouts of drivers have no common supertype, and must not be retried by default. */
  static @Nullable FailureKind timeoutOfADriver(Throwable failure) {
    return classNamesOf(failure)
            .anyMatch(name -> name.matches(".*(Timeout(Cancellation)?|TimedOut)Exception"))
        ? FailureKind.TIMED_OUT
        : null;
  }

  boolean records(Throwable thrown) {
    Outcome outcome = Outcome.of(thrown);
    if (outcome != Outcome.FAILURE) {
      return outcome == Outcome.TIMEOUT;
    }

    Throwable failure = unwrap(thrown);
    return !ignores(failure)
        && (failure instanceof RetryHint
            || (recorded.isEmpty() ? !isMistake(failure) : isListed(failure, recorded)));
  }

  /** Returns whether an exception reaches the caller unchanged, even if there is a fallback. */
  boolean ignores(Throwable failure) {
    return isListed(failure, ignored)
        || (isMistake(failure) && !isListed(failure, retried) && !isListed(failure, recorded));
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
