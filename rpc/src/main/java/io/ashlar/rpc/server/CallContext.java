package io.ashlar.rpc.server;

import io.ashlar.network.Addresses;
import io.ashlar.resilience.Deadline;
import io.ashlar.rpc.Metadata;
import io.ashlar.rpc.RpcException;
import io.ashlar.rpc.call.Attempt;
import io.ashlar.rpc.call.CallScope;
import io.ashlar.rpc.call.Failure;
import io.ashlar.rpc.call.MethodFormats;
import io.ashlar.rpc.call.Traced;
import java.lang.reflect.Method;
import java.security.Principal;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A call as its handler, its interceptors and the operator see it: its metadata, caller, deadline
 * and outcome. {@link ServedCall} adds the execution, in the same object so that a call needs only
 * one. Thread-safe.
 */
public abstract class CallContext extends CallScope implements Traced {
  private static final Logger LOG = LoggerFactory.getLogger(CallContext.class);
  private static final int MAX_CAUSES = 16;

  /** How many failures of a method with the same code are logged before logging is thinned out. */
  private static final int ALWAYS_LOGGED = 16;

  private final ServedMethod method;
  private final Metadata metadata;
  private final LongSupplier ticker;
  private final long startNanos;
  private final long deadlineNanos;
  private volatile Metadata responseMetadata = Metadata.empty();
  private volatile @Nullable Principal principal;

  /** Completed at the end, if there are listeners. */
  private volatile @Nullable CompletableFuture<@Nullable Failure> outcome;

  // Written before the call ends.
  private @Nullable Executor spanExecutor;
  private boolean maybeSampled;
  private @Nullable Failure failure;

  CallContext(
      ServedMethod method,
      Metadata metadata,
      LongSupplier ticker,
      long startNanos,
      long deadlineNanos) {
    this.method = method;
    this.metadata = metadata;
    this.ticker = ticker;
    this.startNanos = startNanos;
    this.deadlineNanos = deadlineNanos;
  }

  @Override
  public String method() {
    return method.name();
  }

  @Override
  public Method javaMethod() {
    return method.javaMethod();
  }

  @Override
  public Metadata metadata() {
    return metadata;
  }

  @Override
  public void setResponseMetadata(Metadata newMetadata) {
    responseMetadata = Objects.requireNonNull(newMetadata, "metadata");
  }

  public final Metadata responseMetadata() {
    return responseMetadata;
  }

  @Override
  public @Nullable Principal principal() {
    return principal;
  }

  final void setPrincipal(Principal newPrincipal) {
    principal = Objects.requireNonNull(newPrincipal, "principal");
  }

  @Override
  public final void setSpan(Executor spanExecutor, boolean maybeSampled) {
    this.spanExecutor = spanExecutor;
    this.maybeSampled = maybeSampled;
  }

  /** Returns whether the call has streams, and so no deadline once its handler has begun. */
  boolean isStreaming() {
    return false;
  }

  @Override
  public final long nanosLeft() {
    return deadlineNanos - now();
  }

  final boolean isExpiredAt(long now) {
    return deadlineNanos - now <= 0;
  }

  final Deadline deadline() {
    return Deadline.at(deadlineNanos, ticker);
  }

  final long now() {
    return ticker.getAsLong();
  }

  @Override
  public boolean isCancelled() {
    return isAbandoned() || (!isStreaming() && deadlineNanos - now() <= 0);
  }

  /**
   * Runs code that depends on the response to one of the handler's calls. The calls that it makes
   * belong to this one, too, unless the handler has already ended without being cancelled. The
   * continuation then runs as independent background work.
   */
  @Override
  public void resume(Runnable continuation) {
    if (hasEnded() && !isAbandoned()) {
      continuation.run();
      return;
    }
    CallScope outer = enter();
    try {
      if (isStreaming()) {
        continuation.run();
      } else {
        deadline()
            .call(() -> {
              continuation.run();
              return "";
            });
      }
    } finally {
      leave(outer);
    }
  }

  @Override
  public void onEnd(Consumer<? super @Nullable RpcException> listener) {
    Objects.requireNonNull(listener, "listener");
    CompletableFuture<@Nullable Failure> ending;
    synchronized (this) {
      ending = Objects.requireNonNullElseGet(outcome, CompletableFuture::new);
      outcome = ending;
    }
    CompletableFuture<?> _ =
        ending.thenAccept(reason -> {
          try {
            listener.accept(reason == null ? null : exceptionOf(reason, -1));
          } catch (Throwable e) {
            LOG.error("a listener failed at the end of {}", method(), e);
          }
        });
    if (hasEnded()) {
      ending.complete(failure);
    }
  }

  public final @Nullable Failure failure() {
    return failure;
  }

  /** Returns a failure of this call as its own side sees it. */
  public final RpcException exceptionOf(Failure reason, long messages) {
    return new RpcException(
        reason, new Attempt(method(), false, false, null, 1, now() - startNanos, messages), false);
  }

  /** Returns whether the outcome is known: the handler has ended, or will never run. */
  abstract boolean hasEnded();

  /** Sets the failure, before the call has ended or as a shorter form of an earlier one. */
  final void setFailure(Failure reason) {
    failure = reason;
  }

  /** Adds the call to its method's statistics, and returns its duration in nanoseconds. */
  final long recordOutcome() {
    long nanos = now() - startNanos;
    method.stats().add(failure, nanos, maybeSampled ? spanExecutor : null);
    return nanos;
  }

  final void notifyListeners() {
    // The span references the failure, which must not stay in memory while the response waits.
    spanExecutor = null;
    CompletableFuture<@Nullable Failure> listeners = outcome;
    if (listeners != null) {
      listeners.complete(failure);
      outcome = null; // It would keep the failure's cause. A later listener creates its own.
    }
  }

  /** Logs an exception that the caller does not get to see, with the id of the call's trace. */
  final void log(Failure reason, Throwable thrown) {
    Executor traced = spanExecutor == null ? Runnable::run : spanExecutor;
    try {
      traced.execute(() -> writeLog(reason, thrown));
    } catch (Throwable brokenTracer) { // The call must end.
      writeLog(reason, thrown);
    }
  }

  private void writeLog(Failure reason, Throwable thrown) {
    if (reason.isUnexpected() && !(isAbandoned() && followsFromCancellation(thrown))) {
      LOG.error("{} failed", method(), thrown);
    } else if (HandlerExceptions.hidesItsCause(reason) && !isCancelled()) {
      // Overload causes many such failures, so log the first few, then only at powers of two.
      long count = method.stats().count(reason.code()) + 1;
      if (count <= ALWAYS_LOGGED || Long.bitCount(count) == 1) {
        LOG.warn("{} failed with {}, {} times so far", method(), reason.code(), count, thrown);
      }
    }
  }

  /**
   * Logs an exception that comes too late for the caller, because it often explains why the caller
   * gave up. This method is static so that the future does not retain the call, which no longer
   * counts against any limit.
   */
  static void logLateFailure(CompletableFuture<?> future, MethodFormats formats, String method) {
    CompletableFuture<?> _ =
        future.whenComplete((value, thrown) -> {
          if (thrown != null
              && !followsFromCancellation(thrown)
              && HandlerExceptions.classify(thrown, formats, method).isUnexpected()) {
            LOG.error("{} failed after its caller had left", method, thrown);
          }
        });
  }

  private static boolean followsFromCancellation(Throwable thrown) {
    return Stream.iterate(thrown, Objects::nonNull, Throwable::getCause)
        .limit(MAX_CAUSES)
        .anyMatch(cause -> cause instanceof CancellationException || cause instanceof RpcException);
  }

  @Override
  public String toString() {
    return "IncomingCall[" + method() + " from " + Addresses.format(remoteAddress()) + "]";
  }
}
