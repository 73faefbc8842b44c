package io.ashlar.loadbalancer.proxy.message;

/** A message whose meaning is unclear or unsupported. It is never forwarded. */
public final class MalformedMessageException extends Exception {
  private static final long serialVersionUID = 1;

  private final int status;

  /**
   * Creates an exception without a stack trace, because clients can cause it at any rate.
   *
   * @param status the status for the client if the message is a request
   */
  public MalformedMessageException(int status, String reason) {
    super(reason, null, false, false);
    this.status = status;
  }

  public int status() {
    return status;
  }
}
