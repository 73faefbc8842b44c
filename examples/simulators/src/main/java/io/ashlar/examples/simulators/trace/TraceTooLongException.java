package io.ashlar.examples.simulators.trace;

/** Thrown if a trace has too many requests to be loaded into memory. */
public final class TraceTooLongException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** The maximum number of requests. */
  private final int longest;

  TraceTooLongException(String trace, int longest) {
    super(trace + ": more than " + longest + " requests, the most that are kept in memory");
    this.longest = longest;
  }

  /**
   * Returns the limit that the trace has exceeded.
   *
   * @return the maximum number of requests
   */
  public int longest() {
    return longest;
  }
}
