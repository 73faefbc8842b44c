package io.ashlar.spring.guard;

import org.springframework.core.annotation.Order;
import org.springframework.http.HttpHeaders;
import org.springframework.web.server.ResponseStatusException;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.WebExceptionHandler;
import reactor.core.publisher.Mono;

/**
 * Maps rejections to HTTP status codes in WebFlux. It runs before Spring Boot's error handler,
 * which has the order -1 and then writes the body.
 */
@Order(-2)
final class ReactiveRejections implements WebExceptionHandler {
  @Override
  public Mono<Void> handle(ServerWebExchange exchange, Throwable failure) {
    Rejection rejection = Rejection.of(failure);
    if (rejection == null || exchange.getResponse().isCommitted()) {
      return Mono.error(failure);
    }
    if (rejection.retryAfter() != null) {
      exchange.getResponse().getHeaders().set(HttpHeaders.RETRY_AFTER, rejection.retryAfter());
    }
    return Mono.error(new ResponseStatusException(rejection.status(), null, failure));
  }
}
