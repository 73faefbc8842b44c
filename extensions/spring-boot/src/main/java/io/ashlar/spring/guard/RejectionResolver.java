package io.ashlar.spring.guard;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.springframework.core.Ordered;
import org.springframework.http.HttpHeaders;
import org.springframework.web.servlet.HandlerExceptionResolver;
import org.springframework.web.servlet.ModelAndView;

/**
 * Turns rejections into responses: 429 for a rate limit and 503 for all others, with {@code
 * Retry-After}, and 504 for an expired time limit or deadline. The application's own exception
 * handlers come first.
 */
final class RejectionResolver implements HandlerExceptionResolver, Ordered {

  @Override
  public @Nullable ModelAndView resolveException(
      HttpServletRequest request,
      HttpServletResponse response,
      @Nullable Object handler,
      Exception failure) {
    Rejection rejection = Rejection.of(failure);
    if (rejection == null || response.isCommitted()) {
      return null;
    }
    if (rejection.retryAfter() != null) {
      response.setHeader(HttpHeaders.RETRY_AFTER, rejection.retryAfter());
    }
    try {
      response.sendError(rejection.status().value());
    } catch (IOException clientDisconnected) {
      return null;
    }
    return new ModelAndView();
  }

  @Override
  public int getOrder() {
    return Ordered.LOWEST_PRECEDENCE - 10;
  }
}
