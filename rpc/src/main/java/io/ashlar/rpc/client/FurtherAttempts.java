package io.ashlar.rpc.client;

import io.ashlar.resilience.Call;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.hedge.Hedge;
import io.ashlar.resilience.retry.Retry;
import io.ashlar.rpc.RpcException;
import io.ashlar.rpc.StatusCode;
import io.ashlar.rpc.call.Failure;
import io.ashlar.rpc.call.Unfinished;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The attempts after the first one.
 *
 * <p>Calls nearly always succeed immediately. So the first attempt is made without the {@link
 * Retry}, which sees a call only when it has failed, and a success costs no more than its payment
 * into the budget. Only hedged calls need their guard from the beginning.
 */
final class FurtherAttempts {
  private final Dispatcher dispatcher;
  private final Retry retry;
  private final @Nullable Hedge hedge;

  /** Asynchronous calls with several attempts. */
  private final Unfinished<Repeated> repeated = new Unfinished<>(call -> call.response.isDone());

  private record Repeated(ClientCall template, CompletableFuture<@Nullable Object> response) {}

  FurtherAttempts(Dispatcher dispatcher, Retry retry, @Nullable Hedge hedge) {
    this.dispatcher = dispatcher;
    this.retry = retry;
    this.hedge = hedge;
  }

  /** Pays into the retry budget. */
  void onSuccess() {
    boolean unused = retry.isFinal(null, null);
  }

  boolean areHedged(RemoteMethod method) {
    return hedge != null && method.isIdempotent();
  }

  /** Repeats a blocking call that has failed, or throws its failure. */
  byte[] repeat(BlockingCall first, RpcException failure) {
    if (!failure.isRepeatable() || retry.isFinal(null, failure)) {
      throw failure;
    }
    TriedEndpoints tried = TriedEndpoints.after(first);
    return deadlineOf(first)
        .call(() ->
            retry.<byte[], RuntimeException>retryAfterFirstAttempt(
                () -> {
                  BlockingCall next = new BlockingCall(first, tried, dispatcher.now());
                  dispatcher.begin(next);
                  return next.await();
                },
                retry.startNanos(),
                null,
                failure));
  }

  /** Repeats an asynchronous call that has failed, or fails its future. */
  void repeat(FutureCall first, RpcException failure, CompletableFuture<@Nullable Object> future) {
    if (!failure.isRepeatable()) {
      future.completeExceptionally(failure);
      return;
    }
    settle(
        future,
        withRetries(
            first, TriedEndpoints.after(first), () -> CompletableFuture.failedFuture(failure)));
  }

  /** Makes a call, and makes it again elsewhere if the response takes long or all attempts fail. */
  CompletableFuture<@Nullable Object> hedge(ClientCall template) {
    Hedge present = hedge;
    if (present == null) {
      throw new IllegalStateException("the client has no hedge");
    }
    TriedEndpoints tried = TriedEndpoints.ofHedge(template);
    Call<CompletableFuture<@Nullable Object>, RuntimeException> attempt =
        () -> start(new FutureCall(this, template, tried, dispatcher.now()));
    return withRetries(template, tried, () -> present.callAsync(Call.cancellable(attempt)));
  }

  private CompletableFuture<@Nullable Object> withRetries(
      ClientCall template,
      TriedEndpoints tried,
      Call<CompletableFuture<@Nullable Object>, RuntimeException> first) {
    AtomicBoolean isFirst = new AtomicBoolean(true);
    Call<CompletableFuture<@Nullable Object>, RuntimeException> attempt =
        () -> {
          if (isFirst.getAndSet(false)) {
            return first.call();
          }
          tried.endRace();
          return start(new FutureCall(this, template, tried, dispatcher.now()));
        };
    CompletableFuture<@Nullable Object> response =
        deadlineOf(template).callAsync(() -> retry.callAsync(Call.cancellable(attempt)));
    if (!response.isDone()) {
      repeated.add(new Repeated(template, response));
      if (dispatcher.isClosed()) {
        close();
      }
    }
    return response;
  }

  /**
   * Ends the calls that wait for their next attempt. The timers of a closed transport never fire.
   */
  void close() {
    Failure closed = Failure.rejected(StatusCode.CANCELLED, "the client is closed");
    repeated.endAll(
        call -> call.response.completeExceptionally(call.template.exception(closed, false)));
  }

  /** Makes a hedged call and waits, by the caller's own clock. */
  @Nullable Object awaitHedged(BlockingCall template) {
    CompletableFuture<@Nullable Object> response = hedge(template);
    Failure failure;
    try {
      return response.get(template.deadlineNanos() - dispatcher.now(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof RpcException received) {
        throw received;
      }
      failure =
          new Failure(StatusCode.INTERNAL, "the hedge failed", true, null, null, e.getCause());
    } catch (TimeoutException e) {
      failure = Failure.NO_RESPONSE;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      failure = new Failure(StatusCode.CANCELLED, "interrupted", true, null, null, null);
    }
    response.cancel(true);
    throw template.exception(failure, true);
  }

  private CompletableFuture<@Nullable Object> start(FutureCall call) {
    dispatcher.begin(call);
    return call.future();
  }

  private Deadline deadlineOf(ClientCall call) {
    return Deadline.at(call.deadlineNanos(), dispatcher::now);
  }

  /**
   * Completes the caller's future with the last outcome. If the caller completes it before, the
   * attempts end.
   */
  private static void settle(
      CompletableFuture<@Nullable Object> future, CompletableFuture<@Nullable Object> attempts) {
    CompletableFuture<?> unused =
        attempts.whenComplete((result, thrown) -> {
          if (thrown == null) {
            future.complete(result);
          } else {
            boolean wrapped = thrown instanceof CompletionException && thrown.getCause() != null;
            future.completeExceptionally(wrapped ? thrown.getCause() : thrown);
          }
        });
    CompletableFuture<?> unusedToo = future.whenComplete((result, thrown) -> attempts.cancel(true));
  }
}
