package io.ashlar.resilience.bulkhead;

import io.ashlar.resilience.Deadline;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/** Requests that wait without a thread, and whose permits a test returns manually. */
public final class Admissions {
  private Admissions() {}

  /** Returns a future that completes when the request has a permit. */
  public static CompletableFuture<Void> admit(
      Bulkhead shedder, Criticality criticality, Duration patience, LongSupplier ticker) {
    CompletableFuture<Void> admission = new CompletableFuture<>();
    CompletableFuture<Void> call =
        Deadline.at(ticker.getAsLong() + patience.toNanos(), ticker)
            .call(() ->
                shedder
                    .forCriticality(criticality)
                    .callAsync(() ->
                        admission.complete(null)
                            ? new CompletableFuture<Void>()
                            : CompletableFuture.completedFuture(null)));
    call.exceptionally(failure -> {
      admission.completeExceptionally(failure);
      return null;
    });
    admission.exceptionally(failure -> {
      call.cancel(false);
      return null;
    });
    return admission;
  }
}
