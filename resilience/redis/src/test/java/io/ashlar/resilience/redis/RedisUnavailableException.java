package io.ashlar.resilience.redis;

import io.ashlar.resilience.ResilienceException;

/**
 * Redis has not responded, or not with a valid response. Whether it has executed the command is not
 * known.
 */
public final class RedisUnavailableException extends ResilienceException {
  private static final long serialVersionUID = 1L;

  RedisUnavailableException(String key, Throwable cause) {
    super("no response from Redis, key=" + key, cause, true);
  }
}
