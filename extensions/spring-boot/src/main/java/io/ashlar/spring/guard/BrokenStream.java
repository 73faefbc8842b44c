package io.ashlar.spring.guard;

import java.util.concurrent.CompletionException;

/**
 * Carries the failure of a stream that has emitted elements through the guard, which must not
 * repeat them.
 */
final class BrokenStream extends RuntimeException {
  private static final long serialVersionUID = 1L;

  BrokenStream(Throwable cause) {
    super(null, cause, false, false);
  }

  static Throwable unwrap(Throwable failure) {
    Throwable cause = failure.getCause();
    return cause != null
            && (failure instanceof BrokenStream || failure instanceof CompletionException)
        ? unwrap(cause)
        : failure;
  }
}
