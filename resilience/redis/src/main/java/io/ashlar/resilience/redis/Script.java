package io.ashlar.resilience.redis;

import io.ashlar.resilience.call.Calls;
import io.ashlar.resilience.call.SharedThreads;
import io.ashlar.resilience.concurrent.Blocking;
import io.lettuce.core.RedisCommandInterruptedException;
import io.lettuce.core.RedisCommandTimeoutException;
import io.lettuce.core.RedisException;
import io.lettuce.core.RedisFuture;
import io.lettuce.core.RedisNoScriptException;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.api.async.RedisScriptingAsyncCommands;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A Lua script with one key that returns an integer. It is invoked by its hash ({@code EVALSHA}).
 * If the server has not cached the script, for example after a restart, the full text is sent
 * ({@code EVAL}). Both commands share one timeout, after which neither is sent.
 */
final class Script {
  private final RedisScriptingAsyncCommands<String, String> redis;
  private final long timeoutNanos;
  private final String text;
  private final String hash;

  /**
   * Creates a script.
   *
   * @param file the name of the script's resource, in the package of this class
   */
  Script(RedisScriptingAsyncCommands<String, String> redis, Duration timeout, String file) {
    this.redis = redis;
    this.timeoutNanos = timeout.toNanos();
    this.text = read(file);
    this.hash = redis.digest(text);
  }

  /** Returns the requests that wait for the connection of this script. */
  Backlog backlog() {
    return Backlog.of(redis);
  }

  private static String read(String file) {
    try (InputStream stream = Script.class.getResourceAsStream(file)) {
      return new String(
          Objects.requireNonNull(stream, file).readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(file, e);
    }
  }

  /**
   * Runs the script and waits for the result.
   *
   * @throws RedisException if the result does not arrive in time, or Redis reports an error. The
   *     script may still have run
   */
  long run(String key, String... arguments) {
    String[] keys = {key};
    long endNanos = System.nanoTime() + timeoutNanos;
    try {
      return await(redis.evalsha(hash, ScriptOutputType.INTEGER, keys, arguments), endNanos);
    } catch (RedisNoScriptException unknown) {
      return await(redis.eval(text, ScriptOutputType.INTEGER, keys, arguments), endNanos);
    }
  }

  /** Starts the script. The future fails as {@link #run} does. */
  CompletableFuture<Long> start(String key, String... arguments) {
    String[] keys = {key};
    CompletableFuture<Long> response = new CompletableFuture<>();
    try {
      RedisFuture<Long> byHash = redis.evalsha(hash, ScriptOutputType.INTEGER, keys, arguments);
      byHash.handle((result, failure) -> {
        if (failure != null && Calls.cause(failure) instanceof RedisNoScriptException) {
          RedisFuture<Long> byText = redis.eval(text, ScriptOutputType.INTEGER, keys, arguments);
          // After a timeout, the client must not send this command either when it reconnects.
          var _ = response.handle((ignored, timeout) -> byText.cancel(true));
          return byText.handle(
              (retryResult, retryFailure) -> settle(response, retryResult, retryFailure));
        }
        // The timer reports a cancelled command as a timeout.
        return byHash.isCancelled() || settle(response, result, failure);
      });
      Future<?> timer =
          SharedThreads.TIMER.schedule(
              () -> {
                byHash.cancel(true); // Otherwise the client would send it after it has reconnected.
                settle(response, null, new RedisCommandTimeoutException("no response in time"));
              },
              timeoutNanos,
              TimeUnit.NANOSECONDS);
      var _ = response.handle((result, failure) -> timer.cancel(false));
    } catch (RuntimeException closed) {
      settle(response, null, closed);
    }
    return response;
  }

  @SuppressWarnings("NullAway") // a script has a result unless it fails
  private static boolean settle(
      CompletableFuture<Long> response, @Nullable Long result, @Nullable Throwable failure) {
    return failure == null ? response.complete(result) : response.completeExceptionally(failure);
  }

  private static long await(RedisFuture<Long> response, long endNanos) {
    try {
      return Blocking.get(response, endNanos - System.nanoTime());
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RedisException failure
          ? failure
          : new RedisException(e.getCause());
    } catch (TimeoutException e) {
      response.cancel(true); // Otherwise the client would send it after it has reconnected.
      throw new RedisCommandTimeoutException("no response in time");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new RedisCommandInterruptedException(e);
    } catch (CancellationException e) {
      throw new RedisException("the connection was reset", e);
    }
  }

  /** Returns {@code maxWait} after checking that it is from 1 millisecond to 1 minute. */
  static Duration checkMaxWait(Duration maxWait) {
    Objects.requireNonNull(maxWait, "maxWait");
    if (maxWait.compareTo(Duration.ofMillis(1)) < 0
        || maxWait.compareTo(Duration.ofMinutes(1)) > 0) {
      throw new IllegalArgumentException("maxWait=" + maxWait + ", must be from 1 ms to 1 min");
    }
    return maxWait;
  }
}
