package io.ashlar.rpc.client;

import static java.util.concurrent.CompletableFuture.failedFuture;

import io.ashlar.resilience.Call;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.concurrent.Blocking;
import io.ashlar.resilience.retry.Hedge;
import io.ashlar.resilience.retry.Retry;
import io.ashlar.resilience.retry.RetryBudget;
import io.ashlar.rpc.ClientInterceptor;
import io.ashlar.rpc.Metadata;
import io.ashlar.rpc.RpcException;
import io.ashlar.rpc.call.Failure;
import io.ashlar.rpc.call.PendingWork;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a call through its {@link Retry} and its {@link Hedge}.
 *
 * <p>Calls nearly always succeed immediately. So the first attempt is made without the guards,
 * which see a call only when it has failed, and a success costs no more than a deposit into the
 * retry budget. Only a hedged call makes its first attempt through this class.
 */
final class Attempts {
  private static final long GRACE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final Dispatcher dispatcher;
  private final Retry retry;
  private final @Nullable RetryBudget budget;
  private final @Nullable Hedge hedge;
  private final ClientInterceptor[] interceptors;
  private final PendingWork<Guarded> guarded = new PendingWork<>(call -> call.response.isDone());

  private record Guarded(ClientCall template, CompletableFuture<@Nullable Object> response) {}

  Attempts(
      Dispatcher dispatcher, Retry retry, @Nullable Hedge hedge, ClientInterceptor[] interceptors) {
    this.dispatcher = dispatcher;
    this.retry = retry;
    this.budget = retry.budget().orElse(null);
    this.hedge = hedge;
    this.interceptors = interceptors;
  }

  /** Pays into the retry budget. */
  void onSuccess() {
    if (budget != null) {
      budget.onSuccess();
    }
  }

  /** Returns whether even the first attempt of a method is made here. */
  boolean isHedged(RemoteMethod method) {
    return hedge != null && method.isIdempotent();
  }

  /**
   * Makes the attempts of a call. Completing or cancelling the returned future stops them.
   *
   * @param failure the first attempt's failure, or null if no attempt has been made yet
   */
  CompletableFuture<@Nullable Object> run(ClientCall template, @Nullable Throwable failure) {
    Hedge activeHedge = isHedged(template.method()) ? hedge : null;
    TriedEndpoints tried =
        failure == null
            ? TriedEndpoints.before(template, activeHedge != null)
            : TriedEndpoints.after(template);
    AtomicReference<@Nullable InterceptedCall> latest =
        new AtomicReference<>(template.intercepted());
    AtomicBoolean isFirst = new AtomicBoolean(true);
    Call<CompletionStage<@Nullable Object>, RuntimeException> single =
        Call.cancellable(() -> start(template, tried, latest));
    Call<CompletionStage<@Nullable Object>, RuntimeException> attempt =
        () -> {
          if (!isFirst.getAndSet(false)) {
            tried.endRace();
          } else if (failure != null) {
            return failedFuture(failure);
          } else if (activeHedge != null) {
            return activeHedge.callAsync(single);
          }
          return single.call();
        };
    CompletableFuture<@Nullable Object> response =
        Deadline.at(template.deadlineNanos(), dispatcher::now)
            .callAsync(() -> retry.callAsync(attempt));
    if (!response.isDone()) {
      guarded.add(new Guarded(template, response));
      if (dispatcher.isClosed()) {
        close();
      }
    }
    return response;
  }

  /** Starts an attempt with the previous attempt's metadata. */
  private CompletableFuture<@Nullable Object> start(
      ClientCall template,
      TriedEndpoints tried,
      AtomicReference<@Nullable InterceptedCall> latest) {
    InterceptedCall before = latest.get();
    Metadata metadata = before == null ? template.metadata() : before.metadata();
    InterceptedCall intercepted =
        new InterceptedCall(template, tried.nextAttempt(), metadata, before);
    intercepted.pass(interceptors);
    latest.set(intercepted);
    FutureCall call = new FutureCall(this, template, intercepted, tried, dispatcher.now());
    dispatcher.begin(call);
    return call.future();
  }

  /**
   * Fails the calls that are waiting for their next attempt. They would otherwise wait
   * indefinitely, because the timers of a closed transport never fire.
   */
  void close() {
    guarded.endAll(call ->
        call.response.completeExceptionally(call.template.exception(Failure.CLOSED, false)));
  }

  /** Makes the attempts of a blocking call and waits, by the caller's own clock. */
  @Nullable Object await(ClientCall template, @Nullable Throwable failure) throws Throwable {
    CompletableFuture<@Nullable Object> response = run(template, failure);
    Failure reason;
    try {
      // Wait slightly beyond the deadline, so that the last attempt can report its own, more
      // specific failure.
      Object result = Blocking.get(response, template.nanosLeft() + GRACE_NANOS);
      return ((Supplier<?>) Objects.requireNonNull(result)).get();
    } catch (ExecutionException e) {
      Throwable cause = Objects.requireNonNull(e.getCause());
      throw cause instanceof RpcException ? cause.fillInStackTrace() : cause;
    } catch (TimeoutException e) {
      reason = Failure.NO_RESPONSE;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      reason = Failure.INTERRUPTED;
    }
    response.cancel(true);
    throw template.exception(reason, true);
  }

  /** Retries an asynchronous call that has failed, or fails its future. */
  void retry(FutureCall first, Throwable failure, CompletableFuture<@Nullable Object> future) {
    if (!isRepeatable(failure)) {
      future.completeExceptionally(failure);
      return;
    }
    CompletableFuture<@Nullable Object> attempts = run(first, failure);
    CompletableFuture<?> _ =
        attempts.handle((result, thrown) ->
            thrown == null
                ? future.complete(result)
                : future.completeExceptionally(unwrapped(thrown)));
    CompletableFuture<?> unusedToo = future.handle((result, thrown) -> attempts.cancel(true));
  }

  private static Throwable unwrapped(Throwable thrown) {
    return thrown instanceof CompletionException
        ? Objects.requireNonNullElse(thrown.getCause(), thrown)
        : thrown;
  }

  static boolean isRepeatable(Throwable failure) {
    return failure instanceof RpcException exception && exception.isRepeatable();
  }
}
