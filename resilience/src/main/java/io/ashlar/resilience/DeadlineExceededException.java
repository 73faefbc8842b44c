package io.ashlar.resilience;

/** Thrown when a call is rejected because its {@link Deadline} passed before it started. */
public final class DeadlineExceededException extends CallRejectedException {
  private static final long serialVersionUID = 1L;

  /**
   * Creates a rejection.
   *
   * @param name the guard that rejected the call
   */
  public DeadlineExceededException(String name) {
    super(name, Long.MAX_VALUE);
  }

  @Override
  public String getMessage() {
    return "the deadline passed before " + name() + " made the call";
  }
}
