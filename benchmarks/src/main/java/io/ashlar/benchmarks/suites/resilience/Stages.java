package io.ashlar.benchmarks.suites.resilience;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** A call that returns a stage, and a call that waits for one, for all systems. */
final class Stages {

  private Stages() {}

  /** Returns the result of the body as a completed stage. */
  static CompletableFuture<String> of(Supplier<String> body) {
    try {
      return CompletableFuture.completedFuture(body.get());
    } catch (RuntimeException failure) {
      return CompletableFuture.failedFuture(failure);
    }
  }

  /** Returns the result of the stage, or throws its original exception. */
  static String resultOf(CompletionStage<String> stage) {
    try {
      return stage.toCompletableFuture().join();
    } catch (CompletionException wrapped) {
      throw wrapped.getCause() instanceof RuntimeException failure ? failure : wrapped;
    }
  }
}
