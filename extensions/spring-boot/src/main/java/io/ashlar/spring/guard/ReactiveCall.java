package io.ashlar.spring.guard;

import io.ashlar.resilience.CallAbandonedException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;
import reactor.core.publisher.Mono;

/**
 * A guarded method that returns a Mono or a Flux. Each subscription is one call, and each attempt
 * invokes the method again.
 *
 * @param guard runs attempts, and cancels their stages when the caller leaves or the time is up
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
    return Mono.deferContextual(context ->
        Mono.fromFuture(
                guard.apply(() -> ((Mono<Object>) method.get()).contextWrite(context).toFuture()))
            .onErrorResume(failure -> Mono.from(recover(failure))));
  }

  /**
   * The guard follows a stream to its end. Elements bypass it, so the subscriber's demand reaches
   * the source.
   */
  Object flux() {
    return Flux.defer(() -> {
      AtomicBoolean hasEmitted = new AtomicBoolean();
      return Flux.<Flux<Object>>create(attempts -> start(attempts, hasEmitted))
          .concatMap(attempt -> attempt, 1)
          .onErrorResume(failure -> hasEmitted.get() ? Flux.error(failure) : recover(failure));
    });
  }

  private void start(FluxSink<Flux<Object>> attempts, AtomicBoolean hasEmitted) {
    CompletableFuture<Object> call = guard.apply(() -> attempt(attempts, hasEmitted));
    attempts.onCancel(() -> {
      if (!hasEmitted.get()) {
        call.cancel(true);
      }
    });
    CompletableFuture<?> unused =
        call.whenComplete((result, failure) -> {
          if (failure == null) {
            attempts.complete();
          } else if (!attempts.isCancelled()) {
            attempts.error(BrokenStream.unwrap(failure));
          }
        });
  }

  private CompletableFuture<Object> attempt(
      FluxSink<Flux<Object>> attempts, AtomicBoolean hasEmitted) {
    if (hasEmitted.get()) {
      throw new CallAbandonedException(
          "the stream timed out after its first element, so it is not retried", null);
    }
    CompletableFuture<Object> end = new CompletableFuture<>();
    attempts.next(
        ((Flux<Object>) method.get())
            .doOnNext(element -> hasEmitted.set(true))
            .doOnComplete(() -> end.complete(true))
            .doOnCancel(() -> {
              if (hasEmitted.get()) { // The subscriber has what it wanted, as with next().
                end.complete(true);
              }
            })
            .doOnError(failure ->
                end.completeExceptionally(hasEmitted.get() ? new BrokenStream(failure) : failure))
            .onErrorComplete()
            .takeUntilOther(Mono.fromFuture(end.handle((result, failure) -> true))));
    return end;
  }

  private Publisher<Object> recover(Throwable failure) {
    try {
      return (Publisher<Object>) fallback.recover(failure);
    } catch (Throwable unhandled) {
      return Mono.error(unhandled);
    }
  }
}
