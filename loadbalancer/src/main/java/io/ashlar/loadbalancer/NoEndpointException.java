package io.ashlar.loadbalancer;

import io.ashlar.resilience.CallRejectedException;

/**
 * Thrown when no endpoint is available for a call. Like all rejections, it says nothing about the
 * service: circuit breakers do not count it, and retries do not repeat it.
 */
public final class NoEndpointException extends CallRejectedException {
  private static final long serialVersionUID = 2;

  NoEndpointException(String name, String message) {
    super(name, message, 0);
  }
}
