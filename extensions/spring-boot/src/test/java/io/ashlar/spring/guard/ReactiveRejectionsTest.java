package io.ashlar.spring.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ashlar.resilience.Guard;
import io.ashlar.rpc.RpcException;
import io.ashlar.rpc.StatusCode;
import io.ashlar.rpc.call.Attempt;
import io.ashlar.rpc.call.Failure;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ReactiveWebApplicationContextRunner;
import org.springframework.http.HttpStatus;
import org.springframework.mock.http.server.reactive.MockServerHttpRequest;
import org.springframework.mock.web.server.MockServerWebExchange;
import org.springframework.web.server.ResponseStatusException;
import org.springframework.web.server.WebExceptionHandler;

class ReactiveRejectionsTest {
  @Test
  void rejectionGetsItsStatusAndOtherFailuresPass() {
    new ReactiveWebApplicationContextRunner()
        .withConfiguration(AutoConfigurations.of(AshlarGuardAutoConfiguration.class))
        .withPropertyValues(
            "ashlar.guards.a.rate-limit.permits=1", "ashlar.guards.a.rate-limit.period=1h")
        .run(context -> {
          WebExceptionHandler handler = context.getBean(WebExceptionHandler.class);
          MockServerWebExchange exchange =
              MockServerWebExchange.from(MockServerHttpRequest.get("/"));
          Guard guard = context.getBean(Guards.class).get("a");
          guard.run(() -> {});

          assertThatThrownBy(
                  handler.handle(exchange, catchThrowable(() -> guard.run(() -> {})))::block)
              .isInstanceOf(ResponseStatusException.class)
              .hasMessageStartingWith("429");
          assertThat(exchange.getResponse().getHeaders().getFirst("Retry-After")).isNotNull();
          assertThatThrownBy(handler.handle(exchange, new ArithmeticException())::block)
              .isInstanceOf(ArithmeticException.class);
        });
  }

  @Test
  void rateLimitOfAnRpcHandlerBecomesTooManyRequests() {
    RpcException remote =
        new RpcException(
            Failure.rateLimited("Hooks.publish", 1_500_000_000),
            new Attempt("Hooks.publish", false, false, null, 1, 0, -1),
            false);

    assertThat(Rejection.of(remote)).isEqualTo(new Rejection(HttpStatus.TOO_MANY_REQUESTS, "2"));
    assertThat(Rejection.of(new RpcException(StatusCode.NOT_FOUND, "no hook"))).isNull();
  }
}
