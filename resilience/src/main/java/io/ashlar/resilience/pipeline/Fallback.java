package io.ashlar.resilience.pipeline;

import io.ashlar.resilience.Call;
import io.ashlar.resilience.call.CallContext;
import io.ashlar.resilience.call.Calls;
import io.ashlar.resilience.call.CarriedContext;
import io.ashlar.resilience.call.GuardFuture;
import io.ashlar.resilience.call.TransactionFence;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Supplies an alternative result if a call fails.
 *
 * <pre>{@code
 * Fallback<Integer> fallback =
 *     Fallback.<Integer>builder().to(failure -> replica.query(item)).toValue(0).build();
 * int left = fallback.call(() -> stock.query(item));
 * }</pre>
 *
 * <p>The steps see the exception without a {@code CompletionException} around it. They are tried in
 * order; if one fails or does not apply, the next one is tried. Interrupted calls and errors of the
 * virtual machine have no fallback. If no step has a result, there are two cases:
 *
 * <ul>
 *   <li>If the last step that applies throws an unchecked exception, the caller gets that one, as
 *       it would from a {@code catch} block. A step can thus translate an exception. The call's
 *       exception is added to it as suppressed, unless one is the other or the other's cause.
 *   <li>Otherwise the caller gets the exception of the call.
 * </ul>
 *
 * <p>All other exceptions of steps and predicates are added to the call's exception as suppressed.
 * No exception gets more than 32 suppressed ones in this way.
 *
 * <p>A fallback is not a {@code Guard}, because it is tied to one result type. It does not reuse
 * the results of earlier calls, because they may belong to other users. To serve stale values, use
 * a cache, which stores them by key.
 *
 * <p>Thread-safe.
 *
 * @param <T> the type of the results
 */
public final class Fallback<T extends @Nullable Object> {
  /** An exception that is thrown again and again must not grow indefinitely. */
  private static final int MAX_SUPPRESSED = 32;

  private final List<Step<T>> steps;
  private final LongAdder degraded = new LongAdder();

  /** The result of a step: a value, or an unchecked exception that replaces the call's. */
  private record Result<T extends @Nullable Object>(@Nullable T value, @Nullable Throwable thrown) {
    @SuppressWarnings("NullAway") // without an exception, the value is a T
    T getOrThrow() {
      if (thrown instanceof Error error) {
        throw error;
      } else if (thrown instanceof RuntimeException exception) {
        throw exception;
      }
      return value;
    }
  }

  /** One step of the chain. */
  record Step<T extends @Nullable Object>(
      Predicate<? super Throwable> applies, FallbackBuilder.Alternative<? extends T> alternative) {}

  Fallback(List<Step<T>> steps) {
    this.steps = List.copyOf(steps);
  }

  /**
   * {@return a builder without steps}
   *
   * @param <T> the type of the results
   */
  public static <T extends @Nullable Object> FallbackBuilder<T> builder() {
    return new FallbackBuilder<>();
  }

  /**
   * {@return the number of calls for which a step supplied the result since the fallback was built}
   */
  public long degraded() {
    return degraded.sum();
  }

  /**
   * Makes a call, and supplies another result if it fails.
   *
   * @param call the call
   * @param <X> the type of the call's checked exceptions
   * @return the result of the call or of the first step that has one
   * @throws X if the call throws it, and no step has a result or translates it
   */
  public <X extends Exception> T call(Call<? extends T, X> call) throws X {
    Objects.requireNonNull(call, "call");
    try {
      return Calls.make(call);
    } catch (Throwable failure) {
      Result<T> result = resultFor(failure);
      if (result == null) {
        throw failure;
      }
      return result.getOrThrow();
    }
  }

  /**
   * Starts an asynchronous call, and supplies another result if it fails. The steps run in the
   * caller's context, in the thread that has noticed the failure. If the caller has given up, they
   * do not run.
   *
   * @param call starts the call
   * @return a future of the result
   */
  public CompletableFuture<T> callAsync(Call<? extends CompletionStage<T>, ?> call) {
    Objects.requireNonNull(call, "call");
    CompletionStage<T> stage = Calls.begin(call);
    if (Calls.hasSucceeded(stage)) {
      return stage.toCompletableFuture();
    }
    CarriedContext context = new CarriedContext(CallContext.current());
    TransactionFence fence = TransactionFence.ofAsynchronousCaller();
    return new GuardFuture<T>() {
      @Override
      protected void onResult(@Nullable T value, @Nullable Throwable failure) {
        Result<T> result =
            failure == null || isUnwanted() ? null : resultIn(context, fence, failure);
        if (result == null) {
          deliver(value, failure);
        } else {
          deliver(result.value, result.thrown);
        }
      }
    }.follow(stage);
  }

  @SuppressWarnings("NullAway") // the type argument allows null
  private @Nullable Result<T> resultIn(
      CarriedContext context, TransactionFence fence, Throwable failure) {
    try {
      return context.call(() -> fence.<@Nullable Result<T>>supply(() -> resultFor(failure)));
    } catch (RuntimeException | Error noContext) {
      suppress(failure, noContext);
      return null;
    }
  }

  private @Nullable Result<T> resultFor(Throwable failure) {
    if (failure.getCause() instanceof InterruptedException
        || failure instanceof VirtualMachineError) {
      return null;
    }
    Throwable original = Calls.cause(failure);
    Throwable ofLastStep = null;
    for (Step<T> step : steps) {
      if (!applies(step, failure)) {
        continue;
      }
      if (ofLastStep != null) {
        suppress(failure, ofLastStep);
      }
      try {
        T value = step.alternative.to(original);
        degraded.increment();
        return new Result<>(value, null);
      } catch (Throwable thrown) {
        restoreInterrupt(thrown);
        ofLastStep = thrown;
      }
    }
    if (ofLastStep instanceof RuntimeException || ofLastStep instanceof Error) {
      if (!isCauseOf(original, ofLastStep) && !isCauseOf(ofLastStep, original)) {
        suppress(ofLastStep, original);
      }
      return new Result<>(null, ofLastStep);
    }
    if (ofLastStep != null) {
      suppress(failure, ofLastStep);
    }
    return null;
  }

  private boolean applies(Step<T> step, Throwable failure) {
    try {
      return step.applies.test(Calls.cause(failure));
    } catch (Throwable broken) {
      restoreInterrupt(broken);
      suppress(failure, broken);
      return false;
    }
  }

  private static void restoreInterrupt(Throwable thrown) {
    if (thrown instanceof InterruptedException) {
      Thread.currentThread().interrupt();
    }
  }

  @SuppressWarnings("ReferenceEquality") // only the very same exception is attached already
  private static boolean isCauseOf(Throwable cause, Throwable exception) {
    return exception.getCause() == cause;
  }

  @SuppressWarnings("ReferenceEquality") // an exception cannot be suppressed by itself
  private static void suppress(Throwable failure, Throwable broken) {
    if (broken != failure && failure.getSuppressed().length < MAX_SUPPRESSED) {
      failure.addSuppressed(broken);
    }
  }
}
