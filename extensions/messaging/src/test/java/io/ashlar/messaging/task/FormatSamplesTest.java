package io.ashlar.messaging.task;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.zaxxer.hikari.HikariDataSource;
import io.ashlar.conventions.FormatSample;
import io.ashlar.conventions.PostgresDump;
import io.ashlar.conventions.RedisDump;
import io.ashlar.messaging.DeadLetter;
import io.ashlar.messaging.Fixture;
import io.ashlar.messaging.MessageType;
import io.ashlar.messaging.engine.Database;
import io.ashlar.messaging.outbox.Outbox;
import io.ashlar.messaging.schema.Schema;
import io.ashlar.testkit.postgres.PostgresServer;
import io.ashlar.testkit.redis.RedisServer;
import io.lettuce.core.RedisClient;
import io.lettuce.core.api.sync.RedisCommands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Reads data that an earlier build has written; see {@code docs/compatibility.md}. */
@Tag("server")
class FormatSamplesTest {
  private static final String TASKS = "tasks-cb6c7eed1.zip";
  private static final Instant PAST = Instant.parse("2020-01-01T00:00:00.123Z");
  private static final Instant FUTURE = Instant.parse("2200-01-01T00:00:00Z");
  private static final Duration DELAY = Duration.ofMillis(4_500);

  sealed interface Job {}

  @MessageType("mail")
  record Mail(String to) implements Job {}

  @MessageType("report")
  record Report(String to) implements Job {}

  @RegisterExtension final Fixture test = new Fixture();
  @TempDir Path directory;

  private final RedisServer server = test.own(RedisServer.startOrSkip("--appendonly", "yes"));
  private final RedisClient redis = test.own(RedisClient.create(server.uri()));
  private final List<Task<Job>> runs = new CopyOnWriteArrayList<>();

  @Test
  void tasksKeepTheirStates() throws Exception {
    restore();

    TaskQueue<Job> queue = test.own(builder().buildWithoutWorkers());

    assertThat(Stream.of("older", "delayed", "abandoned", "done", "dead").map(queue::state))
        .containsExactly(
            TaskState.READY, TaskState.DELAYED, TaskState.RUNNING, TaskState.DONE, TaskState.DEAD);
    assertThat(queue.submit(new Mail("again"), due("done", PAST)).isNew()).isFalse();
    DeadLetter letter = queue.listDeadLetters(9).get(0);
    assertThat(letter.id()).isEqualTo("dead");
    assertThat(letter.attempts()).isOne();
    assertThat(letter.failure()).contains("no such address");
    assertThat(letter.failedAt()).isEqualTo(timeIn("failed-at"));
  }

  @Test
  void dueTasksRunInTheirOrderAndTheOthersWait() throws Exception {
    restore();
    test.own(builder().buildWithoutWorkers()).submit(new Mail("dan"), due("new", PAST));

    TaskQueue<Job> queue = test.own(builder().concurrency(1).build(runs::add));

    eventually(() ->
        assertThat(runs)
            .extracting(Task::id, Task::payload, Task::attempt, Task::scheduledAt)
            .containsExactly(
                tuple("older", new Mail("ann"), 1, PAST),
                tuple("newer", new Report("bob"), 1, PAST),
                tuple("new", new Mail("dan"), 1, PAST),
                tuple("abandoned", new Mail("cyd"), 2, PAST)));
    eventually(() -> assertThat(queue.state("abandoned")).isEqualTo(TaskState.DONE));
    assertThat(queue.state("delayed")).isEqualTo(TaskState.DELAYED);
    assertThat(Duration.ofMillis(commands().pttl(key("done:older"))))
        .as("the retention with which it was submitted")
        .isBetween(Duration.ofHours(47), Duration.ofHours(48));
  }

  @Test
  void scheduleContinuesWhereItHasStopped() throws Exception {
    restore();

    assertThat(watermarkIn(test.own(builder().buildWithoutWorkers())))
        .isEqualTo(timeIn("watermark"));
  }

  @Test
  void taskThatWaitsInAnOutboxKeepsItsOptions() throws Exception {
    FormatSample.extract(TASKS, directory, this::record);
    HikariDataSource database = createDatabase();
    PostgresDump.restore(directory.resolve("outbox.sql"), database.getJdbcUrl());
    Outbox outbox = test.own(Outbox.builder(database, test.bus(), "shop").build());

    test.own(builder().outbox(outbox).build(runs::add));

    eventually(() ->
        assertThat(runs)
            .extracting(Task::id, Task::payload, Task::scheduledAt)
            .containsExactly(tuple("committed", new Report("eve"), PAST.plus(DELAY))));
  }

  private void restore() throws Exception {
    FormatSample.extract(TASKS, directory, this::record);
    RedisDump.restore(directory.resolve("redis.txt"), server.port());
  }

  private Instant timeIn(String file) throws IOException {
    return Instant.parse(Files.readString(directory.resolve(file)));
  }

  /** Returns the time after which the queue looks for the next run of a schedule. */
  private static Instant watermarkIn(TaskQueue<Job> queue) throws Exception {
    CompletableFuture<Instant> asked = new CompletableFuture<>();
    Schedule schedule =
        Schedule.of(
            "far ahead",
            after -> {
              asked.complete(after);
              return FUTURE;
            });
    queue.schedule("yearly", schedule, new Report("all"));
    return asked.get(1, TimeUnit.MINUTES);
  }

  private void record() throws Exception {
    CountDownLatch dumped = new CountDownLatch(1);
    TaskHandler<Job> handler =
        task -> {
          if (task.id().equals("dead")) {
            throw new IOException("no such address");
          } else if (task.id().equals("abandoned")) {
            dumped.await();
          }
        };
    TaskQueueBuilder<Job> options =
        builder().concurrency(1).maxAttempts(1).retention(Duration.ofHours(48));
    try (TaskQueue<Job> queue = options.lease(Duration.ofHours(1)).build(handler)) {
      queue.submit(new Mail("ann"), due("done", PAST));
      queue.submit(new Mail("nobody"), due("dead", PAST));
      queue.submit(new Mail("cyd"), due("abandoned", PAST));
      eventually(() -> assertThat(queue.state("abandoned")).isEqualTo(TaskState.RUNNING));
      // Their ids sort in the other order.
      queue.submit(new Mail("ann"), due("older", PAST));
      queue.submit(new Report("bob"), due("newer", PAST));
      queue.submit(new Mail("ann"), due("delayed", FUTURE));
      Files.writeString(
          directory.resolve("failed-at"), queue.listDeadLetters(1).get(0).failedAt().toString());
      Files.writeString(directory.resolve("watermark"), watermarkIn(queue).toString());
      // This lease must have ended by the clock of any machine that reads the sample.
      commands().zincrby(key("running"), -Duration.ofDays(3_650).toMillis(), "abandoned");
      RedisDump.write(server.port(), directory.resolve("redis.txt"));
      dumped.countDown();
    }
    recordOutbox();
  }

  private void recordOutbox() throws Exception {
    HikariDataSource database = createDatabase();
    Schema.install(database);
    try (Outbox outbox = Outbox.builder(database, test.bus(), "shop").withoutRelay().build();
        TaskQueue<Job> queue = builder().outbox(outbox).buildWithoutWorkers()) {
      TaskOptions options = due("committed", PAST).withDelay(DELAY);
      new Database(database)
          .transaction(connection -> queue.submit(connection, new Report("eve"), options));
    }
    PostgresDump.write(database.getJdbcUrl(), directory.resolve("outbox.sql"));
  }

  private HikariDataSource createDatabase() {
    HikariDataSource database = test.own(new HikariDataSource());
    database.setJdbcUrl(PostgresServer.shared().createDatabase());
    database.setMinimumIdle(0);
    return database;
  }

  private TaskQueueBuilder<Job> builder() {
    return TaskQueue.builder(redis, "jobs", Job.class).serializer(Fixture.JSON);
  }

  private static TaskOptions due(String id, Instant time) {
    return TaskOptions.ofDefaults().withId(id).withTime(time);
  }

  private RedisCommands<String, String> commands() {
    return test.own(redis.connect()).sync();
  }

  private static String key(String suffix) {
    return "ashlar:tasks:1:{jobs}:" + suffix;
  }
}
