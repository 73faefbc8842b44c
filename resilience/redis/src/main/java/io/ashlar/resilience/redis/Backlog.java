package io.ashlar.resilience.redis;

import io.ashlar.resilience.Outcome;
import io.lettuce.core.RedisCommandInterruptedException;
import io.lettuce.core.RedisCommandTimeoutException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The requests of one limiter that wait for Redis. They share a connection, so in a burst they time
 * out behind each other, which says nothing about the server. Thread-safe.
 */
final class Backlog {
  /** A few requests add no delay worth mentioning to each other. */
  private static final int BURST = 100;

  /** After this time without any response, Redis is failing however many requests wait. */
  private static final long MAX_SILENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final LongSupplier ticker;
  private final AtomicInteger waiting = new AtomicInteger();

  /** The time of the last response, or the start of the backlog if that is later. */
  private volatile long lastProgressNanos;

  Backlog(LongSupplier ticker) {
    this.ticker = ticker;
  }

  /** Adds a request, and returns the number of those ahead of it. */
  int enter() {
    int ahead = waiting.getAndIncrement();
    if (ahead == 0) {
      lastProgressNanos = ticker.getAsLong();
    }
    return ahead;
  }

  /** Removes a request, and returns what its end means for the circuit breaker. */
  Outcome leave(int ahead, @Nullable Throwable failure) {
    int others = Math.max(ahead, waiting.decrementAndGet());
    long now = ticker.getAsLong();
    if (failure == null) {
      lastProgressNanos = now;
      return Outcome.SUCCESS;
    }
    boolean isOwnDelay =
        failure instanceof RedisCommandTimeoutException
            && others >= BURST
            && now - lastProgressNanos < MAX_SILENCE_NANOS;
    return isOwnDelay || failure instanceof RedisCommandInterruptedException
        ? Outcome.NONE
        : Outcome.FAILURE;
  }
}
