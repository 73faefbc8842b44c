package io.ashlar.benchmarks.suites.messaging;

import com.github.kagkarlsson.scheduler.Scheduler;
import com.github.kagkarlsson.scheduler.task.TaskInstance;
import com.github.kagkarlsson.scheduler.task.helper.OneTimeTask;
import com.github.kagkarlsson.scheduler.task.helper.Tasks;
import com.zaxxer.hikari.HikariDataSource;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** db-scheduler with the polling strategy that its documentation recommends for throughput. */
public final class ScheduledInPostgres extends ShortTasks {
  private static final int TASKS = 24_000;
  private static final String TABLE =
      """
      CREATE TABLE scheduled_tasks (
        task_name text NOT NULL, task_instance text NOT NULL, task_data bytea,
        execution_time timestamptz NOT NULL, picked boolean NOT NULL, picked_by text,
        last_success timestamptz, last_failure timestamptz, consecutive_failures int,
        last_heartbeat timestamptz, version bigint NOT NULL, priority smallint,
        PRIMARY KEY (task_name, task_instance));
      CREATE INDEX ON scheduled_tasks (execution_time);
      CREATE INDEX ON scheduled_tasks (last_heartbeat)
      """;

  @Override
  public Map<String, Double> run() throws Exception {
    OneTimeTask<String> task =
        Tasks.oneTime("bench", String.class).execute((instance, context) -> done.add(1));
    try (HikariDataSource pool = Tables.create(TABLE)) {
      Scheduler scheduler =
          Scheduler.create(pool, task).threads(WORKERS).pollUsingLockAndFetch(4.0, 20.0).build();
      List<TaskInstance<?>> instances = new ArrayList<>();
      IntStream.range(0, TASKS).forEach(i -> instances.add(task.instance("task-" + i, PAYLOAD)));
      scheduler.scheduleBatch(instances, Instant.now());
      try (Connection connection = pool.getConnection();
          Statement statement = connection.createStatement()) {
        statement.execute("ANALYZE scheduled_tasks");
      }
      scheduler.start();
      try {
        return measure(TASKS);
      } finally {
        scheduler.stop();
      }
    }
  }
}
