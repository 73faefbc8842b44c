package io.ashlar.messaging.task;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.messaging.DeadLetter;
import io.ashlar.messaging.Envelope;
import io.ashlar.messaging.MessagingException;
import io.ashlar.messaging.engine.Futures;
import io.ashlar.messaging.engine.Loop;
import io.ashlar.messaging.engine.Resources;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.concurrent.Threads;
import io.ashlar.resilience.concurrent.Waits;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisCommandExecutionException;
import io.lettuce.core.RedisException;
import io.lettuce.core.RedisNoScriptException;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.async.RedisScriptingAsyncCommands;
import java.time.Duration;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Calls the operations of {@code queue.lua} on the keys of one queue. Replaces the connection
 * whenever a request ends without a reply, the server has become a replica, or Sentinel has named a
 * new primary. Thread-safe.
 */
final class QueueScript {
  /** The name of the messaging system in tracing spans. */
  static final String SYSTEM = "redis";

  private static final String SOURCE = Resources.read(QueueScript.class, "queue.lua");
  private static final Duration MAX_WAIT = Duration.ofSeconds(10);
  private static final Duration SENTINEL_POLL_INTERVAL = Duration.ofMillis(250);

  private final Primary primary;
  private final Loop failovers;
  private final String sha1;
  private final String name;
  private final byte[][] keys;

  // Guarded by this.
  private @Nullable CompletableFuture<StatefulRedisConnection<byte[], byte[]>> current;
  private boolean isClosed;

  QueueScript(RedisClient redis, String name) {
    this.name = name;
    primary = new Primary(redis);
    StatefulRedisConnection<byte[], byte[]> first;
    try {
      first = primary.connect();
    } catch (RuntimeException e) {
      primary.close();
      throw e;
    }
    current = CompletableFuture.completedFuture(first);
    sha1 = first.async().digest(SOURCE);

    // 1 is the version of the format. The braces keep a queue's keys in one slot of a cluster.
    keys = new byte[][] {("ashlar:tasks:1:{" + name + "}").getBytes(UTF_8)};
    failovers = new Loop("tasks-" + name + "-sentinel", this::followFailover);
  }

  void start() {
    if (primary.hasSentinels()) {
      failovers.start();
    }
  }

  /** The strings that an operation returns, to be read in order. */
  record Reply(Iterator<byte[]> values) {
    boolean hasNext() {
      return values.hasNext();
    }

    byte[] bytes() {
      return values.next();
    }

    String string() {
      return new String(bytes(), UTF_8);
    }

    long number() {
      return Long.parseLong(string());
    }

    DeadLetter deadTask() {
      return new DeadLetter(
          string(),
          new Envelope(null, TaskHeaders.decode(string()), bytes()),
          (int) number(),
          string(),
          Instant.ofEpochMilli(number()),
          0);
    }
  }

  /** Runs an operation. An argument is a {@code byte[]}, or is sent as its string. */
  Reply run(String operation, List<?> arguments) {
    Waits.requireTimeLeft(name);
    byte[][] encoded =
        Stream.concat(Stream.of(operation), arguments.stream())
            .map(value -> value instanceof byte[] bytes ? bytes : value.toString().getBytes(UTF_8))
            .toArray(byte[][]::new);
    String action = "run \"" + operation + "\" for the queue " + name + " in Redis";
    try {
      return await(redis -> redis.evalsha(sha1, ScriptOutputType.MULTI, keys, encoded), action);
    } catch (MessagingException e) {
      if (e.getCause() instanceof RedisNoScriptException) { // The server is new or was restarted.
        return await(redis -> redis.eval(SOURCE, ScriptOutputType.MULTI, keys, encoded), action);
      }
      throw e;
    }
  }

  private Reply await(
      Function<RedisScriptingAsyncCommands<byte[], byte[]>, Future<List<byte[]>>> command,
      String action) {
    Deadline deadline = Waits.within(MAX_WAIT);
    CompletableFuture<StatefulRedisConnection<byte[], byte[]>> connection = connect(action);
    try {
      Future<List<byte[]>> reply =
          command.apply(Futures.await(connection, deadline, action).async());
      try {
        return new Reply(Futures.await(reply, deadline, action).iterator());
      } finally {
        reply.cancel(false); // Otherwise Lettuce would send it when it has reconnected.
      }
    } catch (MessagingException | RedisException | CancellationException e) {
      if (isFromReplica(e)) {
        primary.reportReplica();
      }
      // A connection attempt that is still in progress is kept. It has the Redis client's own
      // timeouts, which leave enough time for a handshake.
      if (connection.isDone() && needsNewConnection(e)) {
        discard(connection);
      }
      throw e instanceof MessagingException known
          ? known
          : new MessagingException("cannot " + action + ": " + e, e);
    }
  }

  /**
   * Returns true if the request got no reply, or the server has become a read-only replica. Any
   * other error reply concerns only its own request, and must not abort the others on the
   * connection.
   */
  private static boolean needsNewConnection(RuntimeException failure) {
    return !(failure.getCause() instanceof RedisCommandExecutionException)
        || isFromReplica(failure);
  }

  private static boolean isFromReplica(RuntimeException failure) {
    return failure.toString().contains("READONLY You");
  }

  /** Connects in another thread, because Lettuce would block beyond the caller's deadline. */
  private synchronized CompletableFuture<StatefulRedisConnection<byte[], byte[]>> connect(
      String action) {
    if (isClosed) {
      throw new MessagingException("cannot " + action + ": the queue is closed", null);
    }
    if (current == null || current.isCompletedExceptionally()) {
      current =
          CompletableFuture.supplyAsync(
              primary::connect,
              task -> Threads.daemon("ashlar-tasks-" + name + "-connect", task).start());
    }
    return current;
  }

  @SuppressWarnings("ReferenceEquality") // A newer connection must stay.
  private synchronized void discard(
      CompletableFuture<StatefulRedisConnection<byte[], byte[]>> connection) {
    if (connection == current) {
      current = null;
      Object _ = connection.thenCompose(open -> open.closeAsync());
    }
  }

  /** Fails the requests in flight too, because the former primary would discard their writes. */
  private long followFailover() {
    if (primary.hasChanged()) {
      disconnect();
    }
    return SENTINEL_POLL_INTERVAL.toNanos();
  }

  private synchronized void disconnect() {
    if (current != null) {
      discard(current);
    }
  }

  void close() {
    Loop.stop(List.of(failovers), Duration.ZERO);
    synchronized (this) {
      isClosed = true;
      disconnect();
    }
    primary.close();
  }
}
