package io.ashlar.testkit.history;

/** Thrown when a history is not linearizable. */
public final class NotLinearizableError extends AssertionError {
  private static final long serialVersionUID = 1L;

  /** The time of a violation in a history without times. */
  static final long UNTIMED = -1;

  /** When the first unexplained operation had returned, or {@link #UNTIMED}. */
  private final long nanos;

  NotLinearizableError(String evidence, long nanos) {
    super(evidence);
    this.nanos = nanos;
  }

  /**
   * Returns the time at which the first operation that cannot be linearized returned.
   *
   * @return nanoseconds of the clock that the history was recorded with; -1 if there was none
   */
  public long nanos() {
    return nanos;
  }
}
