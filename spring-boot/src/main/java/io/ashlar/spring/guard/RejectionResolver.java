package io.ashlar.spring.guard;

import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.CallRejectedException;
import io.ashlar.resilience.DeadlineExceededException;
import io.ashlar.resilience.ResilienceException;
import io.ashlar.resilience.limiter.RateLimitedException;
import io.ashlar.resilience.timeout.TimeLimitExceededException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.springframework.core.Ordered;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.web.servlet.HandlerExceptionResolver;
import org.springframework.web.servlet.ModelAndView;

/**
 * Turns rejections into responses: 429 for a rate limit and 503 for all others, with {@code
 * Retry-After}, and 504 for an expired time limit or deadline. The application's own exception
 * handlers come first.
 */
final class RejectionResolver implements HandlerExceptionResolver, Ordered {
  private static final int MAX_CAUSES = 16;

  @Override
  public @Nullable ModelAndView resolveException(
      HttpServletRequest request,
      HttpServletResponse response,
      @Nullable Object handler,
      Exception failure) {
    Throwable cause = failure;
    for (int i = 0;
        i < MAX_CAUSES && cause != null && !(cause instanceof ResilienceException);
        i++) {
      cause = cause.getCause();
    }
    HttpStatus status = statusOf(cause);
    if (status == null || response.isCommitted()) {
      return null;
    }
    if (cause instanceof CallRejectedException rejection
        && rejection.retryAfterNanos() != Long.MAX_VALUE) {
      long seconds = Math.max(1, rejection.retryAfter().plusNanos(999_999_999).toSeconds());
      response.setHeader(HttpHeaders.RETRY_AFTER, Long.toString(seconds));
    }
    try {
      response.sendError(status.value());
    } catch (IOException clientHasLeft) {
      return null;
    }
    return new ModelAndView();
  }

  private static @Nullable HttpStatus statusOf(@Nullable Throwable failure) {
    if (failure instanceof TimeLimitExceededException
        || failure instanceof DeadlineExceededException
        || failure instanceof CallAbandonedException) {
      return HttpStatus.GATEWAY_TIMEOUT;
    }
    if (failure instanceof RateLimitedException) {
      return HttpStatus.TOO_MANY_REQUESTS;
    }
    return failure instanceof CallRejectedException ? HttpStatus.SERVICE_UNAVAILABLE : null;
  }

  @Override
  public int getOrder() {
    return Ordered.LOWEST_PRECEDENCE - 10;
  }
}
