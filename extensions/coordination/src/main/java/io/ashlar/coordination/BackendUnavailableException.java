package io.ashlar.coordination;

import org.jspecify.annotations.Nullable;

/** The backend is unreachable or has no leader. The call had no effect, and may be retried. */
public final class BackendUnavailableException extends CoordinationException {
  private static final long serialVersionUID = 1;

  /**
   * Creates an exception.
   *
   * @param message names the backend and the reason
   * @param cause the exception of its client, or null
   */
  public BackendUnavailableException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
