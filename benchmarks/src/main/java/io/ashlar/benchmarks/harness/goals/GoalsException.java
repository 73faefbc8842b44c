package io.ashlar.benchmarks.harness.goals;

/**
 * Thrown for goals that are not valid. The message contains the place in the file, the value found
 * and the values allowed.
 */
public final class GoalsException extends RuntimeException {

  private static final long serialVersionUID = 1;

  GoalsException(String where, String what) {
    super("goals.yaml: " + where + ": " + what);
  }

  GoalsException(String what, Throwable cause) {
    super("goals.yaml: " + what, cause);
  }
}
