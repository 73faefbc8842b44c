package io.ashlar.coordination.redis;

import io.ashlar.coordination.BackendUnavailableException;
import io.ashlar.coordination.CoordinationOptions;
import io.ashlar.resilience.concurrent.Threads;
import io.ashlar.resilience.concurrent.Waits;
import io.lettuce.core.RedisFuture;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.api.StatefulConnection;
import io.lettuce.core.api.async.RedisScriptingAsyncCommands;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs Lua scripts on one shared connection. Lettuce reconnects after a reset, but does not notice
 * when a firewall silently drops a connection. This class therefore replaces a connection that
 * misses a timeout, that leads to a demoted primary, or that Lettuce has not restored.
 *
 * <p>Lettuce may send a command again after reconnecting, so each script must tolerate that.
 * Thread-safe.
 */
final class ScriptRunner {
  private final Supplier<Connection> connector;
  private final ThreadFactory threads = Threads.daemonFactory("ashlar-coordination-connect");
  private final long timeoutNanos;

  // Guarded by this.
  private @Nullable CompletableFuture<Connection> current;
  private CompletableFuture<Boolean> lastSend = CompletableFuture.completedFuture(true);
  private boolean isClosed;

  /** A connection to a server or a cluster. */
  record Connection(
      StatefulConnection<String, String> channel,
      RedisScriptingAsyncCommands<String, String> commands) {}

  ScriptRunner(Supplier<Connection> connector, CoordinationOptions options) {
    this.connector = connector;
    // After a renewal has timed out, enough of the lease must be left for another one.
    this.timeoutNanos = Math.min(options.timeout().toNanos(), options.timeToLive().toNanos() / 4);
    this.current = CompletableFuture.completedFuture(connector.get());
  }

  /** Runs a script that returns an array, and waits for the result. */
  List<Object> call(String script, String key, String... arguments) {
    CompletableFuture<List<Object>> reply = send(script, key, arguments);
    try {
      return reply.get();
    } catch (InterruptedException e) {
      throw Waits.interrupted("call Redis", e);
    } catch (ExecutionException | CancellationException e) {
      throw new BackendUnavailableException(
          e.getCause() instanceof TimeoutException
              ? "Redis has not responded in " + Duration.ofNanos(timeoutNanos)
              : "Redis has failed: " + e.getMessage(),
          e);
    }
  }

  /** Starts a script. Scripts on one connection run in the order of the calls. */
  @SuppressWarnings(
      "FutureReturnValueIgnored") // The outer future is the sending, the inner the reply.
  synchronized CompletableFuture<List<Object>> send(
      String script, String key, String... arguments) {
    if (isClosed) {
      return CompletableFuture.failedFuture(new IllegalStateException("the connection is closed"));
    }
    CompletableFuture<Connection> connection = connect();
    CompletableFuture<RedisFuture<List<Object>>> sent =
        lastSend.thenCombine(
            connection,
            (previous, open) ->
                open.commands.eval(script, ScriptOutputType.MULTI, new String[] {key}, arguments));
    lastSend = sent.handle((reply, failure) -> true);
    return sent.thenCompose(reply -> reply)
        .orTimeout(timeoutNanos, TimeUnit.NANOSECONDS)
        .whenComplete((result, failure) -> {
          // An attempt to connect has the timeouts of the client, which allow for a handshake.
          if (failure != null && connection.isDone() && needsNewConnection(failure)) {
            discard(connection);
          }
        });
  }

  /** Other failures concern one key or one shard, and must not abort the remaining requests. */
  private static boolean needsNewConnection(Throwable failure) {
    String message = failure.toString();
    return failure instanceof TimeoutException
        || message.contains("READONLY")
        || message.contains("Currently not connected");
  }

  private CompletableFuture<Connection> connect() {
    if (current == null || current.isCompletedExceptionally()) {
      current = CompletableFuture.supplyAsync(connector, task -> threads.newThread(task).start());
      lastSend = CompletableFuture.completedFuture(true);
    }
    return current;
  }

  @SuppressWarnings("ReferenceEquality") // A newer connection must stay.
  private synchronized void discard(CompletableFuture<Connection> connection) {
    if (connection == current) {
      current = null;
      Object unused = connection.thenCompose(open -> open.channel.closeAsync());
    }
  }

  synchronized void close() {
    isClosed = true;
    if (current != null) {
      discard(current);
    }
  }
}
