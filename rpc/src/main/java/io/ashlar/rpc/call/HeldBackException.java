package io.ashlar.rpc.call;

/**
 * The cause of a failure that says nothing about the server, because the call has waited in its own
 * client behind other calls. It counts toward no circuit breaker and no ejection.
 */
public final class HeldBackException extends Exception {
  private static final long serialVersionUID = 1L;

  /** Creates the cause, without a stack trace. */
  public HeldBackException() {
    super(
        "the call waited in this client behind other calls; see maxCalls of the server",
        /* cause= */ null,
        /* enableSuppression= */ false,
        /* writableStackTrace= */ false);
  }
}
