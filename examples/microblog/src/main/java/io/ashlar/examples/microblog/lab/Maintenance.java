package io.ashlar.examples.microblog.lab;

import io.ashlar.examples.launcher.Waits;
import io.ashlar.examples.microblog.platform.Shards;
import io.ashlar.examples.microblog.platform.Sql;
import io.ashlar.kv.ClusterChange;
import io.ashlar.kv.KvClient;
import io.ashlar.messaging.outbox.Outbox;
import io.ashlar.sharding.Migration;
import io.ashlar.sharding.Rebalancer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * The maintenance operations, as the libraries' manuals describe them. A fault may interrupt any
 * step, so each step is idempotent and is retried.
 *
 * <p>Each operation takes a callback, {@code midway}, and runs it at least once while its change is
 * in progress. A chaos experiment injects its fault at that moment.
 */
record Maintenance(Deployment deployment) {
  /**
   * Expands the schema, backfills, and contracts it. The constraint fails if a shard has missed the
   * backfill.
   */
  private static final List<String> MIGRATION =
      List.of(
          "ALTER TABLE posts ADD COLUMN IF NOT EXISTS locale text",
          "ALTER TABLE posts ALTER COLUMN locale SET DEFAULT 'en'",
          "UPDATE posts SET locale = 'en' WHERE locale IS NULL",
          "ALTER TABLE posts ALTER COLUMN locale SET NOT NULL",
          "ALTER TABLE posts DROP COLUMN IF EXISTS locale");

  /** Finishes a membership change that was interrupted when an earlier launcher exited. */
  void resume() {
    for (String name : deployment.instances().stream().skip(Deployment.FOUNDERS).toList()) {
      Waits.retry(
          "the group knows whether " + name + " is a member",
          () -> {
            if (isInGroup(name)) {
              join(name, () -> {});
            } else {
              deployment.removeInstance(name);
            }
          });
    }
  }

  /** Brings the system into a state in which an operation has something to do. */
  void prepare(Experiment operation) {
    int instances = deployment.instances().size();
    if (operation == Experiment.ADD && instances == Deployment.MAX_INSTANCES) {
      removeNode(() -> {});
    } else if (operation == Experiment.REMOVE && instances == Deployment.FOUNDERS) {
      addNode(() -> {});
    } else if (operation == Experiment.SHARD
        && !deployment.databases().contains(Deployment.SPARE_DATABASE)) {
      deployment.addSpareDatabase();
      restartInTurn(() -> {});
    } else if (operation == Experiment.SHARD) {
      Waits.retry("the spare shard is empty", this::emptySpareShard);
    }
  }

  /** Runs an operation, and returns a sentence about it. */
  String run(Experiment operation, Runnable midway) {
    return switch (operation) {
      case ADD -> addNode(midway);
      case REMOVE -> removeNode(midway);
      case SHARD -> addShard(midway);
      case MIGRATE -> migrate(midway);
      case RESTART -> restartInTurn(midway);
      default -> throw new IllegalArgumentException(operation.id() + " is not an operation");
    };
  }

  /** Returns the instance that a removal or a rolling restart stops first. */
  String newestInstance() {
    return Collections.max(deployment.instances());
  }

  private String addNode(Runnable midway) {
    String name = deployment.addInstance();
    join(name, midway);
    return "Added " + name;
  }

  private void join(String name, Runnable midway) {
    String member = deployment.memberOf(name);
    Waits.retry(
        name + " has joined the group",
        () -> {
          if (!isInGroup(name)) {
            deployment.group.add(member);
          }
        });
    changeStore(ClusterChange.join(member), () -> isInStore(name), midway);
    deployment.launcher.awaitReady(List.of(name));
  }

  private String removeNode(Runnable midway) {
    String name = newestInstance();
    changeStore(ClusterChange.leave(name), () -> !isInStore(name), midway);
    deployment.launcher.stop(name);
    Waits.retry(
        name + " has left the group",
        () -> {
          if (isInGroup(name)) {
            deployment.group.remove(name);
          }
        });
    deployment.removeInstance(name);
    return "Removed " + name;
  }

  /** A change continues after its call has failed, so the members are read before each attempt. */
  private void changeStore(ClusterChange change, BooleanSupplier isApplied, Runnable midway) {
    KvClient store = deployment.store;
    CompletableFuture<Void> call =
        CompletableFuture.runAsync(
            () ->
                Waits.retry(
                    "the store has completed " + change,
                    () -> {
                      if (!isApplied.getAsBoolean()) {
                        store.change(change);
                      }
                    }),
            task -> new Thread(task, "membership-change").start());
    Waits.until("partitions move", () -> call.isDone() || store.status().isMoving());
    if (!call.isDone()) {
      midway.run();
    }
    call.join();
  }

  private boolean isInGroup(String name) {
    return deployment.group.members().stream().anyMatch(member -> member.name().equals(name));
  }

  private boolean isInStore(String name) {
    return deployment.store.status().nodes().stream().anyMatch(node -> node.name().equals(name));
  }

  private String addShard(Runnable midway) {
    Waits.retry("the shards are balanced", rebalancer(midway)::rebalance);
    return "Moved a third of the users to " + Deployment.SPARE_DATABASE;
  }

  private void emptySpareShard() throws SQLException {
    if (deployment.shards().database().describe().contains("shard " + Deployment.SPARE_DATABASE)) {
      rebalancer(() -> {}).remove(Deployment.SPARE_DATABASE);
    }
  }

  private Rebalancer rebalancer(Runnable midway) {
    Shards shards = deployment.shards();
    Duration pause = deployment.timeouts.step();
    // Without its prefix, a JDBC URL is a connection URI of PostgreSQL.
    return Rebalancer.builder(
            shards.database(), shard -> deployment.jdbcUrl(shard).substring("jdbc:".length()))
        .bucketsPerGroup(256)
        .maxPause(pause)
        .beforeSwitch(source -> {
          midway.run(); // The rows are copied, and their writers are paused.
          try (Outbox outbox =
              Outbox.builder(shards.pool(source), (topic, messages) -> {}, source)
                  .withoutRelay()
                  .build()) {
            return outbox.drain(pause); // A user's later events must not overtake these.
          }
        })
        .build();
  }

  private String migrate(Runnable midway) {
    for (String statement : MIGRATION) {
      Migration<SQLException> step =
          shard -> {
            try (Connection connection = shard.getConnection()) {
              new Sql(connection).update(statement);
            }
            midway.run(); // After the first shard, the others still have the old schema.
          };
      Waits.retry(
          "all shards have run " + statement, () -> deployment.shards().database().migrate(step));
    }
    return "Added, filled and dropped a column";
  }

  private String restartInTurn(Runnable midway) {
    for (String name : deployment.instances().stream().sorted(Comparator.reverseOrder()).toList()) {
      deployment.launcher.stop(name);
      midway.run();
      deployment.restart(name);
      deployment.awaitSettled();
    }
    return "Restarted all instances in turn";
  }
}
