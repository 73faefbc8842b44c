package io.ashlar.resilience.call;

import io.ashlar.resilience.Call;
import io.ashlar.resilience.CallAbandonedException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/** The one place where guards make the calls they are given. */
public final class Calls {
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
   * Returns whether a stage has succeeded and all of its work has ended, so that there is nothing
   * to wait for. The test of the class excludes minimal stages, which cannot be queried.
   */
  public static boolean hasSucceeded(CompletionStage<?> stage) {
    if (stage.getClass() == CompletableFuture.class) {
      CompletableFuture<?> future = (CompletableFuture<?>) stage;
      return future.isDone() && !future.isCompletedExceptionally();
    }
    return stage instanceof CallFuture<?> future && future.hasSucceeded();
  }

  /** Returns the exception that a dependent stage has wrapped. */
  public static @Nullable Throwable cause(@Nullable Throwable failure) {
    Throwable cause =
        failure instanceof CompletionException || failure instanceof ExecutionException
            ? failure.getCause()
            : null;
    return cause == null ? failure : cause;
  }

  /** Throws what a call of exceptions {@code X} has thrown in another thread, as it is. */
  @SuppressWarnings("unchecked") // the call throws only X and unchecked exceptions
  public static <X extends Exception> RuntimeException rethrow(@Nullable Throwable failure)
      throws X {
    if (failure instanceof Error error) {
      throw error;
    }
    throw (X) Objects.requireNonNull(failure, "failure");
  }
}
