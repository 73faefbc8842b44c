package io.ashlar.messaging.event;

import io.ashlar.messaging.MessagingException;
import io.ashlar.resilience.Outcome;

/**
 * A stream was not at the expected version, so nothing was appended. Usually another writer was
 * faster: load the stream again, and decide again. {@link Aggregate#withMaxAttempts} does that.
 *
 * <p>A {@code Retry} does not retry it, because the same append would fail again.
 */
public final class VersionConflictException extends MessagingException {
  private static final long serialVersionUID = 1L;

  /**
   * Creates an exception.
   *
   * @param stream the stream
   * @param expectedVersion the version that the writer had seen
   */
  public VersionConflictException(String stream, long expectedVersion) {
    super(
        "stream " + stream + " is not at version " + expectedVersion + ": load it again, and retry",
        null);
  }

  @Override
  public Outcome outcome() {
    return Outcome.NONE;
  }

  @Override
  public boolean maybeExecuted() {
    return false;
  }
}
