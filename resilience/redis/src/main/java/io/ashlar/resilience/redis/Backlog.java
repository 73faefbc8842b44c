package io.ashlar.resilience.redis;

import io.ashlar.resilience.Outcome;
import io.lettuce.core.RedisCommandInterruptedException;
import io.lettuce.core.RedisCommandTimeoutException;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The requests of all limiters that wait for one connection to Redis. In a burst they time out
 * behind each other, which says nothing about the server. A response that comes after its timeout
 * cannot be seen, so a burst in which no request succeeds for a second still counts against Redis.
 * Thread-safe.
 */
final class Backlog {
  /** A few requests add no delay worth mentioning to each other. */
  private static final int BURST = 100;

  /** After this time without any response, Redis is failing however many requests wait. */
  private static final long MAX_SILENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final List<Shared> SHARED = new ArrayList<>();

  private record Shared(WeakReference<Object> connection, Backlog backlog) {}

  private final LongSupplier ticker;
  private final AtomicInteger waiting = new AtomicInteger();

  /** The time of the last response, or the start of the backlog if that is later. */
  private volatile long lastProgressNanos;

  /** Whether a request has timed out since the last response. Then a new backlog is no progress. */
  private volatile boolean isSilent;

  Backlog(LongSupplier ticker) {
    this.ticker = ticker;
  }

  /** Returns the backlog of a connection, which is known by the identity of its commands. */
  static synchronized Backlog of(Object connection) {
    SHARED.removeIf(shared -> shared.connection.refersTo(null));
    for (Shared shared : SHARED) {
      if (shared.connection.refersTo(connection)) {
        return shared.backlog;
      }
    }
    Backlog backlog = new Backlog(System::nanoTime);
    SHARED.add(new Shared(new WeakReference<>(connection), backlog));
    return backlog;
  }

  /** Adds a request, and returns the number of those ahead of it. */
  int enter() {
    int ahead = waiting.getAndIncrement();
    if (ahead == 0 && !isSilent) {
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
      isSilent = false;
      return Outcome.SUCCESS;
    } else if (failure instanceof RedisCommandTimeoutException) {
      isSilent = true;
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
