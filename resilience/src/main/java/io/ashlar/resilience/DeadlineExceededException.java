package io.ashlar.resilience;

/**
 * The rejection of a call whose {@link Deadline} passed before the call began: no caller waits for
 * the result.
 */
public final class DeadlineExceededException extends CallRejectedException {
  private static final long serialVersionUID = 1L;

  /**
   * Creates a rejection.
   *
   * @param name the guard that rejected
   */
  public DeadlineExceededException(String name) {
    super(name, Long.MAX_VALUE);
  }

  @Override
  public String getMessage() {
    return "the deadline passed before " + name() + " made the call";
  }
}
