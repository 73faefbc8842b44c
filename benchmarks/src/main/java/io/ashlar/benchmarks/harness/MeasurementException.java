package io.ashlar.benchmarks.harness;

/**
 * Thrown when a measurement has no result: the subject failed its conformance check, its process
 * died, or it gave a wrong result. The case ends, the run continues and exits with 1.
 */
public final class MeasurementException extends RuntimeException {

  private static final long serialVersionUID = 1;

  /**
   * Creates an exception that describes the failure, for example with the end of the child's
   * output.
   */
  public MeasurementException(String message) {
    super(message);
  }

  /** Creates an exception with a cause. */
  public MeasurementException(String message, Throwable cause) {
    super(message, cause);
  }
}
