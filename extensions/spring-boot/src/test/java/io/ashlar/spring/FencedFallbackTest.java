package io.ashlar.spring;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.transaction.support.ResourceHolderSupport;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import reactor.core.publisher.Mono;

/** A fallback in another thread never uses a resource beside its caller's transaction. */
class FencedFallbackTest {
  private static final String BROKER = "broker";

  static class Orders {
    @Guarded(value = "orders", fallback = "announce", idempotent = true)
    public CompletableFuture<String> confirm(CompletableFuture<String> reply) {
      return reply;
    }

    CompletableFuture<String> announce(CompletableFuture<String> reply) {
      return completedFuture("sent with " + TransactionSynchronizationManager.getResource(BROKER));
    }

    @Guarded(value = "orders", fallback = "announceReactively", idempotent = true)
    public Mono<String> confirmReactively(CompletableFuture<String> reply) {
      return Mono.fromFuture(reply);
    }

    Mono<String> announceReactively(CompletableFuture<String> reply) {
      return Mono.fromFuture(() -> announce(reply));
    }
  }

  @BeforeEach
  void beginTransaction() {
    TransactionSynchronizationManager.initSynchronization();
    TransactionSynchronizationManager.setActualTransactionActive(true);
    TransactionSynchronizationManager.bindResource(BROKER, new ResourceHolderSupport() {});
  }

  @AfterEach
  void endTransaction() {
    TransactionSynchronizationManager.unbindResource(BROKER);
    TransactionSynchronizationManager.clear();
  }

  @Test
  void fallbackOfAFutureIsFenced() {
    assertIsFenced(Orders::confirm);
  }

  @Test
  void fallbackOfAMonoIsFenced() {
    assertIsFenced((orders, reply) -> orders.confirmReactively(reply).toFuture());
  }

  private static void assertIsFenced(
      BiFunction<Orders, CompletableFuture<String>, CompletableFuture<String>> call) {
    Applications.runner(Orders.class)
        .withPropertyValues("ashlar.guards.orders.time-limit=1m")
        .run(context -> {
          CompletableFuture<String> reply = new CompletableFuture<>();
          CompletableFuture<String> result = call.apply(context.getBean(Orders.class), reply);

          Thread.ofPlatform().start(() -> reply.completeExceptionally(new IOException("no reply")));

          assertThatThrownBy(result::join)
              .hasStackTraceContaining("outside the caller's transaction");
        });
  }
}
