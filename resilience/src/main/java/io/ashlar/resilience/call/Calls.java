package io.ashlar.resilience.call;

import io.ashlar.resilience.Call;
import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.CallRejectedException;
import io.ashlar.resilience.Outcome;
import java.nio.channels.ClosedByInterruptException;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The one place where guards make the calls they are given. */
public final class Calls {
  private static final int MAX_CAUSES = 32;

  private Calls() {}

  /**
   * Makes a call. An interrupt becomes a {@link CallAbandonedException}, and the thread's flag is
   * set again. With assertions enabled, a stage as a result is an error: the guard would take the
   * start of an asynchronous call for its success.
   */
  public static <T extends @Nullable Object, X extends Exception> T make(Call<T, X> call) throws X {
    T result;
    try {
      result = call.call();
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
    assert !(result instanceof CompletionStage) : "the call returned a stage, use callAsync";
    return result;
  }

  /** Sets the interrupt flag again and returns what the caller gets. */
  public static CallAbandonedException interrupted(InterruptedException cause) {
    Thread.currentThread().interrupt();
    return new CallAbandonedException("the caller was interrupted", cause);
  }

  /** Starts an asynchronous call. Every exception fails the stage. */
  public static <T extends @Nullable Object> CompletionStage<T> begin(
      Call<? extends CompletionStage<T>, ?> call) {
    try {
      return Objects.requireNonNull(call.call(), "the call's stage");
    } catch (InterruptedException e) {
      return CompletableFuture.failedFuture(interrupted(e));
    } catch (Throwable failure) {
      return CompletableFuture.failedFuture(failure);
    }
  }

  /**
   * Returns whether a stage has succeeded already. The test of the class excludes minimal stages,
   * which cannot be queried.
   */
  public static boolean hasSucceeded(CompletionStage<?> stage) {
    if (stage.getClass() != CompletableFuture.class && !(stage instanceof GuardFuture)) {
      return false;
    }
    CompletableFuture<?> future = (CompletableFuture<?>) stage;
    return future.isDone() && !future.isCompletedExceptionally();
  }

  /** Returns an exception without the wrappers that futures put around it. */
  public static Throwable cause(Throwable failure) {
    Throwable inner = failure;
    for (int i = 0; i < MAX_CAUSES; i++) {
      Throwable next = inner.getCause();
      if (next == null
          || !(inner instanceof CompletionException || inner instanceof ExecutionException)) {
        break;
      }
      inner = next;
    }
    return inner;
  }

  /** Returns whether an exception or one of its causes has a type. */
  public static boolean isCausedBy(Throwable failure, Class<? extends Throwable> type) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
        .limit(MAX_CAUSES)
        .anyMatch(type::isInstance);
  }

  /**
   * Returns whether a guard has rejected a call, or its caller has cancelled it. These are the only
   * exceptions about which a user's predicate is not asked.
   */
  public static boolean isRejectedOrCancelled(Throwable failure) {
    if (Outcome.of(failure) != Outcome.NONE) {
      return false;
    }
    Throwable each = failure;
    for (int i = 0; i < MAX_CAUSES && each != null; i++) {
      if (each instanceof CallRejectedException
          || each instanceof CallAbandonedException
          || each instanceof InterruptedException
          || each instanceof ClosedByInterruptException) {
        return true;
      }
      each = each.getCause();
    }
    return cause(failure) instanceof CancellationException
        || Thread.currentThread().isInterrupted();
  }

  /** Rethrows, without wrapping it, the exception that a call has thrown in another thread. */
  @SuppressWarnings("unchecked") // the call throws only X and unchecked exceptions
  public static <X extends Exception> RuntimeException rethrow(@Nullable Throwable failure)
      throws X {
    if (failure instanceof Error error) {
      throw error;
    }
    throw (X) Objects.requireNonNull(failure, "failure");
  }
}
