package io.ashlar.resilience.redis;

import io.ashlar.resilience.Call;
import io.ashlar.resilience.Guard;
import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.resilience.call.PermitGuard;
import io.ashlar.resilience.call.QueuedFuture;
import io.ashlar.resilience.call.SharedThreads;
import io.ashlar.resilience.limiter.KeyedLimiter;
import io.ashlar.resilience.limiter.Limit;
import io.ashlar.resilience.limiter.RateLimitedException;
import io.ashlar.resilience.limiter.RateLimiter;
import io.lettuce.core.RedisCommandInterruptedException;
import io.lettuce.core.api.async.RedisScriptingAsyncCommands;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A distributed per-key rate limiter, whose state all processes share through Redis.
 *
 * <pre>{@code
 * RedisLimiter limiter =
 *     RedisLimiter.builder(redis.async(), "api", Limit.tokenBucket(Rate.perSecond(100), 20))
 *         .rejectWhileUnavailable()
 *         .build();
 * Guard tenant = limiter.forKey("tenant 7");
 * int left = tenant.call(() -> stock.query(item));
 * }</pre>
 *
 * <p><b>Limits.</b> The limit must be a {@link Limit#tokenBucket} or a {@link Limit#slidingLog}. A
 * sliding log is counted in 64 slices of time, so it never exceeds its limit but can stay about 2%
 * below it. Limiters with the same name and the same limit share their keys. A changed limit starts
 * with new counts, while processes that still have the old limit continue to use the old counts.
 * During a rolling deployment, a key can therefore get the sum of both limits.
 *
 * <p><b>While Redis is unavailable</b>, each process enforces a {@linkplain
 * RedisLimiterBuilder#degraded local limit} or {@linkplain
 * RedisLimiterBuilder#rejectWhileUnavailable rejects all requests}. A circuit breaker detects that
 * Redis is unavailable, so that callers do not wait for it each time, and detects when it has
 * recovered.
 *
 * <p><b>Time</b> comes from the Redis server's clock. If that clock moves backward, as it may after
 * a failover, no key gets more than its limit, and no key is rejected for longer than it takes to
 * refill a bucket or window.
 *
 * <p>Thread-safe. Methods block until Redis responds or the {@linkplain RedisLimiterBuilder#maxWait
 * longest wait} ends. After an interrupt, the request is decided as if Redis were unavailable, and
 * the interrupt flag stays set. The caller's deadline does not shorten the wait.
 */
public final class RedisLimiter {
  private static final Logger LOG = LoggerFactory.getLogger(RedisLimiter.class);

  /**
   * Returned instead of a wait time if Redis did not respond, or the circuit breaker rejected the
   * request.
   */
  private static final long NO_RESPONSE = -1;

  /** The result of {@link CircuitBreaker#tryAcquire} when the breaker rejects a call. */
  private static final long NO_BREAKER_PERMIT = 0;

  private final String name;
  private final String prefix;
  private final ScriptArguments arguments;
  private final String[] onePermitArguments;
  private final Script script;
  private final Backlog backlog;
  private final CircuitBreaker breaker;

  /** Null if requests are rejected while Redis is unavailable. */
  private final @Nullable KeyedLimiter localLimiter;

  private final LongAdder rejected = new LongAdder();
  private final LongAdder localDecisions = new LongAdder();
  private final LongAdder failures = new LongAdder();

  RedisLimiter(
      String name,
      ScriptArguments arguments,
      Script script,
      CircuitBreaker breaker,
      @Nullable KeyedLimiter localLimiter) {
    this.name = name;
    // Colons in the name are escaped. Otherwise the key "login:ann" of the limiter "api" would
    // collide with the key "ann" of the limiter "api:login".
    this.prefix =
        arguments.keyPrefix()
            + name.replace("%", "%25").replace(":", "%3A")
            + ":"
            + String.join("/", arguments.limitArguments())
            + ":";
    this.arguments = arguments;
    this.onePermitArguments = arguments.forPermits(1);
    this.script = script;
    this.backlog = script.backlog();
    this.breaker = breaker;
    this.localLimiter = localLimiter;
  }

  /**
   * {@return a builder}
   *
   * @param redis the commands of a connection to a server or a cluster; never closed by the limiter
   * @param name the identity of the limiter: its keys in Redis begin with {@code ashlar:limit:}
   *     (sliding windows: {@code ashlar:window:}), the name and the parameters of the limit. Colons
   *     and percent signs in the name are percent-encoded
   * @param limit a token bucket or a sliding window
   * @throws IllegalArgumentException if the name is blank
   */
  public static RedisLimiterBuilder builder(
      RedisScriptingAsyncCommands<String, String> redis, String name, Limit limit) {
    return new RedisLimiterBuilder(redis, name, limit);
  }

  /** {@return the name given to the builder} */
  public String name() {
    return name;
  }

  /**
   * Acquires a permit for a key if it is free.
   *
   * @param key the key
   * @return whether it was taken
   */
  public boolean tryAcquire(String key) {
    return request(key, 1) == 0;
  }

  /**
   * Acquires a permit for a key or throws.
   *
   * @param key the key
   * @throws RateLimitedException if it is not free
   */
  public void acquire(String key) {
    long waitNanos = request(key, 1);
    if (waitNanos != 0) {
      throw new RateLimitedException(name, 1, waitNanos);
    }
  }

  /**
   * Acquires permits for a key if they are free.
   *
   * @param key the key
   * @param permits at least 1
   * @return 0 if they were taken; otherwise the nanoseconds until they are free if no other caller
   *     takes them, or {@link RateLimiter#NEVER}
   * @throws IllegalArgumentException if the number of permits is below 1
   */
  public long request(String key, long permits) {
    Objects.requireNonNull(key, "key");
    if (permits < 1) {
      throw new IllegalArgumentException("permits=" + permits + ", must be >= 1");
    }
    if (permits > arguments.maxPermits()) {
      return RateLimiter.NEVER;
    }
    long micros = askRedis(key, permits);
    return decideWait(key, permits, micros == NO_RESPONSE ? NO_RESPONSE : micros * 1_000);
  }

  /**
   * {@return the number of permits that a key could take now, for example for a response header}
   * This method asks Redis, but takes no permit and does not store the key. While Redis is
   * unavailable, it returns the permits of the local limit, or 0 if requests are rejected.
   *
   * @param key the key
   */
  public long availablePermits(String key) {
    long available = askRedis(Objects.requireNonNull(key, "key"), /* permits= */ 0);
    if (available != NO_RESPONSE) {
      return available;
    }
    return localLimiter == null ? 0 : localLimiter.availablePermits(key);
  }

  /**
   * Returns the wait in nanoseconds that Redis reported or, if it did not respond, the wait that
   * the local limit imposes. Counts rejections.
   */
  private long decideWait(String key, long permits, long response) {
    long waitNanos = response;
    if (waitNanos < 0) {
      localDecisions.increment();
      waitNanos =
          localLimiter == null
              ? RateLimiter.NEVER
              : localLimiter.request(key, permits, localLimiter.now());
      if (waitNanos == RateLimiter.NEVER) {
        // This process can never grant the request, but Redis may once it has recovered.
        waitNanos = Math.max(breaker.retryAfterNanos(), 1);
      }
    }
    if (waitNanos != 0) {
      rejected.increment();
    }
    return waitNanos;
  }

  /**
   * Returns the wait in microseconds, or {@link #NO_RESPONSE}. For 0 permits, returns the available
   * ones instead of a wait.
   */
  private long askRedis(String key, long permits) {
    long breakerPermit = breaker.tryAcquire();
    if (breakerPermit == NO_BREAKER_PERMIT) {
      return NO_RESPONSE;
    }
    long startNanos = breaker.startNanos();
    int ahead = backlog.enter();
    try {
      long result =
          script.run(
              prefix + key, permits == 1 ? onePermitArguments : arguments.forPermits(permits));
      breaker.release(breakerPermit, startNanos, backlog.leave(ahead, null));
      return result;
    } catch (RedisCommandInterruptedException e) {
      breaker.release(breakerPermit, startNanos, backlog.leave(ahead, e));
      return NO_RESPONSE;
    } catch (RuntimeException e) { // includes the failures of a connection that is being closed
      breaker.release(breakerPermit, startNanos, backlog.leave(ahead, e));
      logFailure(e);
      return NO_RESPONSE;
    }
  }

  /** Starts the request of one permit, and returns the wait as {@link #request} does. */
  private CompletableFuture<Long> requestAsync(String key) {
    long breakerPermit = breaker.tryAcquire();
    if (breakerPermit == NO_BREAKER_PERMIT) {
      return CompletableFuture.completedFuture(decideWait(key, 1, NO_RESPONSE));
    }
    long startNanos = breaker.startNanos();
    int ahead = backlog.enter();
    return script
        .start(prefix + key, onePermitArguments)
        .handle((micros, failure) -> {
          breaker.release(breakerPermit, startNanos, backlog.leave(ahead, failure));
          if (failure != null) {
            logFailure(failure);
          }
          return decideWait(key, 1, failure == null ? micros * 1_000 : NO_RESPONSE);
        });
  }

  /**
   * Starts an asynchronous call when Redis has granted a permit. Neither the caller's thread nor
   * the Redis client's thread is blocked by the call.
   */
  private <T extends @Nullable Object> CompletableFuture<T> callAsync(
      String key, Call<? extends CompletionStage<T>, ?> call) {
    QueuedFuture<T> future = new QueuedFuture<>(call);
    CompletableFuture<Long> response = requestAsync(key);
    if (response.isDone()) {
      admit(future, response.resultNow());
    } else {
      var _ =
          response.thenAcceptAsync(waitNanos -> admit(future, waitNanos), SharedThreads.WORKERS);
    }
    return future;
  }

  private void admit(QueuedFuture<?> future, long waitNanos) {
    if (waitNanos == 0) {
      future.admit();
    } else {
      future.reject(new RateLimitedException(name, 1, waitNanos));
    }
  }

  /** Logs the 1st, 2nd, 4th, 8th... failure, so that they do not flood the log. */
  private void logFailure(Throwable failure) {
    failures.increment();
    long count = failures.sum();
    if ((count & (count - 1)) == 0) {
      LOG.warn("limiter={} continues without Redis, {} failures so far", name, count, failure);
    }
  }

  /** {@return the number of rejected requests since the limiter was built} */
  public long rejected() {
    return rejected.sum();
  }

  /**
   * {@return the total number of requests that this process decided alone because Redis did not
   * respond}
   */
  public long decidedLocally() {
    return localDecisions.sum();
  }

  /**
   * {@return the guard for a key} It rejects calls with a {@link RateLimitedException}. Its {@code
   * callAsync} does not block: the call starts in another thread when Redis has responded.
   *
   * @param key the key
   */
  public Guard forKey(String key) {
    Objects.requireNonNull(key, "key");
    return new PermitGuard() {
      @Override
      protected void acquire() {
        RedisLimiter.this.acquire(key);
      }

      @Override
      public <T extends @Nullable Object> CompletableFuture<T> callAsync(
          Call<? extends CompletionStage<T>, ?> call) {
        return RedisLimiter.this.callAsync(key, Objects.requireNonNull(call, "call"));
      }

      @Override
      public String toString() {
        return RedisLimiter.this + ".forKey(" + key + ")";
      }
    };
  }

  @Override
  public String toString() {
    return "RedisLimiter[name=" + name + ", " + arguments + ", redis=" + breaker.state() + "]";
  }
}
