package io.ashlar.sharding.routing;

import io.ashlar.sharding.cluster.ShardMap;
import io.ashlar.sharding.jdbc.Errors;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicReference;

/** The part of a logical connection that routing needs. */
interface ShardSession {
  /** Returns the physical connection to a shard, and borrows it if necessary. */
  Connection on(String shard) throws SQLException;

  /** Returns whether a map describes a shard, by a lease or by asking it. */
  boolean isCurrent(ShardMap map, String shard) throws SQLException;

  /** Work on one shard. */
  interface Task<T> {
    T run(String shard, Connection connection) throws SQLException;
  }

  /** Runs a task on several shards at once, waits for all, and then throws the first failure. */
  default <T> List<T> inParallel(
      ExecutorService workers, List<String> shards, Task<T> task, Runnable onFailure)
      throws SQLException {
    List<Connection> connections = new ArrayList<>();
    for (String shard : shards) {
      connections.add(on(shard));
    }
    AtomicReference<SQLException> failure = new AtomicReference<>();
    List<CompletableFuture<T>> results = new ArrayList<>();
    for (int i = shards.size() - 1; i >= 0; i--) {
      String shard = shards.get(i);
      Connection connection = connections.get(i);
      CompletableFuture<T> result = new CompletableFuture<>();
      results.add(0, result);
      Runnable work =
          () -> {
            try {
              result.complete(task.run(shard, connection));
            } catch (SQLException | RuntimeException | Error e) {
              SQLException cause = e instanceof SQLException own ? own : new SQLException(e);
              if (failure.compareAndSet(null, Errors.onShard(shard, cause))) {
                onFailure.run();
              }
              result.cancel(false);
            }
          };
      if (i == 0 || workers.isShutdown()) {
        work.run();
      } else {
        workers.execute(work);
      }
    }
    // Like the driver's own reads, this wait ignores interrupts; cancel() and timeouts end it.
    CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new))
        .exceptionally(e -> null)
        .join();
    SQLException first = failure.get();
    if (first != null) {
      throw first;
    }
    return results.stream().map(CompletableFuture::join).toList();
  }
}
