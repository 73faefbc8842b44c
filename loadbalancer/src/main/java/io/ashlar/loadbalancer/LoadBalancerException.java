package io.ashlar.loadbalancer;

import org.jspecify.annotations.Nullable;

/**
 * The base class of this module's exceptions. Exceptions for invalid arguments and closed objects
 * do not extend it, and neither does {@link NoEndpointException}, which is a rejection.
 */
public class LoadBalancerException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /**
   * Creates an exception.
   *
   * @param message what happened, with the relevant values
   * @param cause the underlying exception, or null
   */
  public LoadBalancerException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
