package io.ashlar.coordination.redis;

import io.ashlar.coordination.BackendUnavailableException;
import io.ashlar.coordination.CoordinationOptions;
import io.ashlar.resilience.concurrent.Threads;
import io.ashlar.resilience.concurrent.Waits;
import io.lettuce.core.RedisCommandExecutionException;
import io.lettuce.core.RedisFuture;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.api.StatefulConnection;
import io.lettuce.core.api.async.RedisScriptingAsyncCommands;
import io.lettuce.core.cluster.api.StatefulRedisClusterConnection;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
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
 * when a firewall silently drops a connection. This class therefore replaces the connection
 * whenever a request ends without a reply, or the server has become a replica.
 *
 * <p>In a cluster, such a failure may concern only one shard, and connecting can then take a long
 * time. The old connection therefore serves the other shards until its replacement is ready.
 *
 * <p>Lettuce may send a command again after reconnecting, so each script must tolerate that.
 * Thread-safe.
 */
final class ScriptRunner {
  private final Supplier<Connection> connector;
  private final ThreadFactory threads = Threads.daemonFactory("ashlar-coordination-connect");
  private final long timeoutNanos;
  private final boolean isCluster;

  // Guarded by this.
  private @Nullable CompletableFuture<Connection> current;
  private CompletableFuture<Boolean> lastSend = CompletableFuture.completedFuture(true);
  private CompletableFuture<?> replacement = CompletableFuture.completedFuture(true);
  private boolean isClosed;

  /** A connection to a server or a cluster. */
  record Connection(
      StatefulConnection<String, String> channel,
      RedisScriptingAsyncCommands<String, String> commands) {}

  ScriptRunner(Supplier<Connection> connector, CoordinationOptions options) {
    this.connector = connector;
    // After a renewal has timed out, enough of the lease must be left for another one.
    this.timeoutNanos = Math.min(options.timeout().toNanos(), options.timeToLive().toNanos() / 4);
    Connection first = connector.get();
    this.isCluster = first.channel instanceof StatefulRedisClusterConnection;
    this.current = CompletableFuture.completedFuture(first);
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
            replace(connection);
          }
        });
  }

  /** Other error replies concern one key, and must not abort the remaining requests. */
  private static boolean needsNewConnection(Throwable failure) {
    return !(failure.getCause() instanceof RedisCommandExecutionException)
        || failure.toString().contains("READONLY");
  }

  private CompletableFuture<Connection> connect() {
    if (current == null || current.isCompletedExceptionally()) {
      current = startConnecting();
      lastSend = CompletableFuture.completedFuture(true);
    }
    return current;
  }

  private CompletableFuture<Connection> startConnecting() {
    return CompletableFuture.supplyAsync(connector, task -> threads.newThread(task).start());
  }

  // A newer connection must stay, and the inner future is the connection to close.
  @SuppressWarnings({"ReferenceEquality", "FutureReturnValueIgnored"})
  private synchronized void replace(CompletableFuture<Connection> connection) {
    if (connection != current || !replacement.isDone()) {
      return;
    } else if (!isCluster) {
      current = null;
      disconnect(connection);
      return;
    }
    // The delay lets requests in flight finish, and limits the rate of attempts while a shard is
    // down.
    CompletableFuture<Connection> next = startConnecting();
    replacement =
        next.handle((open, failure) -> failure == null ? switchTo(next) : next)
            .thenAcceptAsync(
                ScriptRunner::disconnect,
                CompletableFuture.delayedExecutor(
                    timeoutNanos, TimeUnit.NANOSECONDS, Runnable::run));
  }

  /** Returns the connection that is no longer needed. */
  private synchronized CompletableFuture<Connection> switchTo(CompletableFuture<Connection> next) {
    if (isClosed) {
      return next;
    }
    CompletableFuture<Connection> previous = Objects.requireNonNull(current);
    current = next;
    return previous;
  }

  private static void disconnect(CompletableFuture<Connection> connection) {
    Object unused = connection.thenCompose(open -> open.channel.closeAsync());
  }

  synchronized void close() {
    isClosed = true;
    if (current != null) {
      disconnect(current);
      current = null;
    }
  }
}
