package io.ashlar.spring.guard;

import io.ashlar.resilience.call.TransactionFence;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Mono;

/**
 * A guarded method that returns a Mono. Each subscription is one call, and each attempt invokes the
 * method again.
 *
 * @param guard runs attempts, and cancels their stages when the subscriber cancels or the time
 *     limit expires
 * @param method invokes the method
 * @param fallback returns another publisher, or throws
 */
@SuppressWarnings("unchecked") // The return types were checked at the start.
record ReactiveCall(
    Function<Supplier<CompletionStage<Object>>, CompletableFuture<Object>> guard,
    Supplier<Object> method,
    Recovery fallback) {
  interface Recovery {
    Object recover(Throwable failure) throws Throwable;
  }

  Object mono() {
    return Mono.deferContextual(context -> {
      TransactionFence fence = TransactionFence.ofAsynchronousCaller();
      return Mono.fromFuture(
              guard.apply(() -> ((Mono<Object>) method.get()).contextWrite(context).toFuture()))
          .onErrorResume(failure ->
              // The subscription is fenced too, because a lazy Mono does its work only then.
              Mono.fromFuture(
                  fence.supply(
                      () -> Mono.from(recover(failure)).contextWrite(context).toFuture())));
    });
  }

  private Publisher<Object> recover(Throwable failure) {
    try {
      return (Publisher<Object>) fallback.recover(failure);
    } catch (Throwable unhandled) {
      return Mono.error(unhandled);
    }
  }
}
