package io.ashlar.resilience.retry;

import io.ashlar.resilience.ResilienceException;

/** Explains, as a suppressed exception, why a call was not retried although attempts were left. */
final class EmptyBudgetException extends ResilienceException {
  private static final long serialVersionUID = 1L;

  EmptyBudgetException(String name, int attempts, int maxAttempts) {
    super(
        "retry "
            + name
            + " made "
            + attempts
            + " of "
            + maxAttempts
            + " attempts, because its retry budget is empty",
        null,
        false);
  }
}
