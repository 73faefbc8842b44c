package io.ashlar.resilience.redis;

import io.ashlar.resilience.Call;
import io.ashlar.resilience.Guard;
import io.ashlar.resilience.Outcome;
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
 *     RedisLimiter.builder(redis.async(), "api", Limit.tokenBucket(Rate.perSecond(100), 20)).build();
 * Guard tenant = limiter.forKey("tenant 7");
 * int left = tenant.call(() -> stock.query(item));
 * }</pre>
 *
 * <p><b>Limits.</b> The limit must be a {@link Limit#tokenBucket} or a {@link Limit#slidingLog}. A
 * sliding log is counted in 64 slices of time, so it never exceeds its limit but can stay about 2%
 * below it. Limiters with the same name and the same limit share their keys. A changed limit starts
 * with new counts, and processes that still have the old one keep it. During a rolling deployment,
 * a key can therefore get the sum of both limits.
 *
 * <p><b>While Redis is unavailable</b>, each process enforces a {@linkplain
 * RedisLimiterBuilder#degraded local limit}. A circuit breaker detects that Redis is unavailable,
 * so that callers do not wait for it each time, and detects when it has recovered.
 *
 * <p><b>Time</b> comes from the Redis server's clock. If that clock moves backward, as it may after
 * a failover, no key gets more than its limit, and no key is rejected for longer than it takes to
 * refill a bucket or window.
 *
 * <p>Thread-safe. Methods block until Redis responds or the {@linkplain RedisLimiterBuilder#maxWait
 * longest wait} ends. After an interrupt, the local limit decides, and the interrupt flag stays
 * set. A closer deadline of the caller does not shorten the wait.
 */
public final class RedisLimiter {
  private static final Logger LOG = LoggerFactory.getLogger(RedisLimiter.class);

  /** Returned instead of a wait if Redis has not responded or was not asked. */
  private static final long NO_RESPONSE = -1;

  private final String name;
  private final String prefix;
  private final ScriptArguments arguments;
  private final String[] onePermit;
  private final Script script;
  private final CircuitBreaker breaker;
  private final KeyedLimiter localLimiter;
  private final LongAdder rejected = new LongAdder();
  private final LongAdder localDecisions = new LongAdder();
  private final LongAdder failures = new LongAdder();

  RedisLimiter(
      String name,
      ScriptArguments arguments,
      Script script,
      CircuitBreaker breaker,
      KeyedLimiter localLimiter) {
    this.name = name;
    // Otherwise the key "login:ann" of "api" would be the key "ann" of "api:login".
    this.prefix =
        arguments.keyPrefix()
            + name.replace("%", "%25").replace(":", "%3A")
            + ":"
            + String.join("/", arguments.limitArguments())
            + ":";
    this.arguments = arguments;
    this.onePermit = arguments.forPermits(1);
    this.script = script;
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
    long wait = request(key, 1);
    if (wait != 0) {
      throw new RateLimitedException(name, 1, wait);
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
    return decideWait(key, permits, askRedis(key, permits));
  }

  /** Returns the response of Redis or, without one, that of the local limit. Counts rejections. */
  private long decideWait(String key, long permits, long response) {
    long wait = response;
    if (wait < 0) {
      localDecisions.increment();
      wait = localLimiter.request(key, permits, localLimiter.now());
      if (wait == RateLimiter.NEVER) {
        wait = Math.max(breaker.retryAfterNanos(), 1); // Redis may grant it later
      }
    }
    if (wait != 0) {
      rejected.increment();
    }
    return wait;
  }

  /** Returns the same as {@link #request}, or {@link #NO_RESPONSE}. */
  private long askRedis(String key, long permits) {
    long permit = breaker.tryAcquire();
    if (permit == 0) {
      return NO_RESPONSE;
    }
    long startNanos = breaker.startNanos();
    try {
      long micros =
          script.run(prefix + key, permits == 1 ? onePermit : arguments.forPermits(permits));
      breaker.release(permit, startNanos, Outcome.SUCCESS);
      return micros * 1_000;
    } catch (RedisCommandInterruptedException e) {
      breaker.release(permit, startNanos, Outcome.NONE);
      return NO_RESPONSE;
    } catch (RuntimeException e) { // also of a connection that is being closed
      breaker.release(permit, startNanos, Outcome.FAILURE);
      logFailure(e);
      return NO_RESPONSE;
    }
  }

  /** Starts the request of one permit, and returns the wait as {@link #request} does. */
  private CompletableFuture<Long> requestAsync(String key) {
    long permit = breaker.tryAcquire();
    if (permit == 0) {
      return CompletableFuture.completedFuture(decideWait(key, 1, NO_RESPONSE));
    }
    long startNanos = breaker.startNanos();
    return script
        .start(prefix + key, onePermit)
        .handle((micros, failure) -> {
          breaker.release(permit, startNanos, failure == null ? Outcome.SUCCESS : Outcome.FAILURE);
          if (failure != null) {
            logFailure(failure);
          }
          return decideWait(key, 1, failure == null ? micros * 1_000 : NO_RESPONSE);
        });
  }

  /**
   * Starts an asynchronous call when Redis has granted a permit. Neither the caller's thread nor
   * that of the Redis client is blocked by it.
   */
  private <T extends @Nullable Object> CompletableFuture<T> callAsync(
      String key, Call<? extends CompletionStage<T>, ?> call) {
    QueuedFuture<T> future = new QueuedFuture<>(call);
    CompletableFuture<Long> response = requestAsync(key);
    if (response.isDone()) {
      admit(future, response.join());
    } else {
      var unused = response.thenAcceptAsync(wait -> admit(future, wait), SharedThreads.WORKERS);
    }
    return future;
  }

  private void admit(QueuedFuture<?> future, long wait) {
    if (wait == 0) {
      future.admit();
    } else {
      future.reject(new RateLimitedException(name, 1, wait));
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
   * {@return the total number of requests that fell back to the local limit because Redis did not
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
