package io.ashlar.loadbalancer;

import io.ashlar.resilience.CallRejectedException;

/**
 * The rejection of a call because there is no endpoint that could take it. Like all rejections, it
 * says nothing about the service: circuit breakers do not count it, and retries do not repeat it.
 */
public final class NoEndpointException extends CallRejectedException {
  private static final long serialVersionUID = 2;

  NoEndpointException(String name, String message) {
    super(name, message, 0);
  }
}
