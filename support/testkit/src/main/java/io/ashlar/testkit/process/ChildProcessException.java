package io.ashlar.testkit.process;

/**
 * Thrown when a child process fails or times out. The message contains the command, the state of
 * the process and its last output.
 */
public final class ChildProcessException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /**
   * Creates an exception.
   *
   * @param message names the command, the state of the process, and the end of its output
   */
  public ChildProcessException(String message) {
    super(message);
  }

  ChildProcessException(String message, Throwable cause) {
    super(message, cause);
  }
}
