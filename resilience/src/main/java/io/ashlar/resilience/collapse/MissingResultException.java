package io.ashlar.resilience.collapse;

import io.ashlar.resilience.ResilienceException;

/** The failure of a request whose key is missing in the results of its batch. */
final class MissingResultException extends ResilienceException {
  private static final long serialVersionUID = 1L;

  MissingResultException(Object key) {
    super("the batch has no result for a key of " + key.getClass().getName(), null, false);
  }
}
