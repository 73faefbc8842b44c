package io.ashlar.messaging.task;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ashlar.messaging.DeadLetter;
import io.ashlar.messaging.Fixture;
import io.ashlar.messaging.InvalidMessageException;
import io.ashlar.messaging.MessagingException;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.ResilienceException;
import io.ashlar.resilience.retry.Backoff;
import io.ashlar.testkit.redis.RedisServer;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.KillArgs;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.sync.RedisCommands;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.scheduling.support.CronExpression;

@Tag("server")
class TaskQueueTest {
  private static final TaskOptions NOW = TaskOptions.ofDefaults();
  private static final TaskBacklog EMPTY = new TaskBacklog(0, 0, 0, 0, Duration.ZERO);
  private static final Schedule LEAP_DAYS = cron("0 0 7 29 2 *");
  private static RedisServer server;
  private static RedisClient redis;

  @RegisterExtension final Fixture test = new Fixture();

  private final String name = Fixture.unique("queue");
  private final List<Task<String>> runs = new CopyOnWriteArrayList<>();

  @BeforeAll
  static void startRedis() {
    server = RedisServer.startOrSkip("--appendonly", "yes", "--appendfsync", "always");
    redis = RedisClient.create(server.uri());
  }

  @AfterAll
  static void stopRedis() {
    if (redis != null) {
      redis.close();
      server.close();
    }
  }

  private TaskQueueBuilder<String> builder() {
    return TaskQueue.builder(redis, name, String.class)
        .backoff(Backoff.none())
        .pollInterval(Duration.ofMillis(10));
  }

  private static Schedule cron(String expression) {
    CronExpression times = CronExpression.parse(expression);
    return Schedule.of(expression, after -> times.next(after.atZone(ZoneOffset.UTC)).toInstant());
  }

  private RedisCommands<String, String> commands() {
    return test.own(redis.connect()).sync();
  }

  private String key(String suffix) {
    return "ashlar:tasks:1:{" + name + "}:" + suffix;
  }

  @Test
  void runsTasksInTheOrderOfTheirArrival() {
    TaskQueue<String> client = test.own(builder().buildWithoutWorkers());
    client.submit("first");
    client.submit("second");
    String id =
        client.submit("third", NOW.withTime(Instant.EPOCH).withDelay(Duration.ofDays(-1))).id();
    client.submit("fourth");
    assertThat(client.state(id)).isEqualTo(TaskState.READY);
    assertThat(client.describe()).contains("ready=4", "no workers", "risks: []");

    test.own(builder().concurrency(1).build(runs::add));

    eventually(() ->
        assertThat(runs)
            .extracting(Task::payload)
            .containsExactly("first", "second", "third", "fourth"));
  }

  @Test
  void submissionWithAnIdIsIdempotentAlsoAfterTheRun() {
    TaskQueue<String> queue =
        test.own(
            builder().retention(Duration.ofHours(1)).serializer(Fixture.JSON).build(runs::add));

    assertThat(queue.submit("first", NOW.withId("x").withDelay(Duration.ofMillis(20))))
        .isEqualTo(new Submission("x", true));
    assertThat(queue.submit("second", NOW.withId("x")).isNew()).isFalse();
    eventually(() -> assertThat(queue.state("x")).isEqualTo(TaskState.DONE));
    assertThat(queue.submit("third", NOW.withId("x")).isNew()).isFalse();

    assertThat(runs).extracting(Task::payload).containsExactly("first");
    assertThat(commands().ttl(key("done:x"))).isBetween(3_000L, 3_600L);
  }

  /** Redis 7.2.0 to 7.2.4 have stored round due times in this form. */
  @Test
  void taskWhoseDueTimeHasAnExponentRuns() {
    TaskQueue<String> client = test.own(builder().buildWithoutWorkers());
    client.submit("round", NOW.withId("x").withTime(Instant.ofEpochMilli(1_700_100_000_000L)));
    assertThat(commands().hget(key("task:x"), "due")).isEqualTo("1700100000000");
    commands().hset(key("task:x"), "due", "1.7001e+12");

    test.own(builder().build(runs::add));

    eventually(() -> assertThat(runs).extracting(Task::payload).containsExactly("round"));
  }

  @Test
  void delayedTaskCanBeDiscarded() {
    TaskQueue<String> queue = test.own(builder().build(runs::add));
    String id = queue.submit("later", NOW.withDelay(Duration.ofDays(1))).id();
    assertThat(queue.backlog().delayed()).isEqualTo(1);

    assertThat(queue.discard(id)).isTrue();

    assertThat(queue.discard(id)).isFalse();
    assertThat(queue.state(id)).isEqualTo(TaskState.UNKNOWN);
    assertThat(queue.backlog()).isEqualTo(EMPTY);
  }

  @Test
  void failingTaskBecomesADeadLetterThatAnOperatorCanRetry() {
    AtomicBoolean hasBug = new AtomicBoolean(true);

    TaskQueue<String> queue =
        test.own(
            builder()
                .maxAttempts(3)
                .retryIf(IOException.class::isInstance)
                .build(task -> {
                  if (hasBug.get()) {
                    Fixture.sneak(
                        task.id().equals("a")
                            ? new IOException("mail server is down")
                            : new AssertionError());
                  }
                  runs.add(task);
                }));
    List.of("a", "b").forEach(id -> queue.submit("mail", NOW.withId(id)));

    eventually(() ->
        assertThat(queue.listDeadLetters(10))
            .extracting(DeadLetter::attempts)
            .containsExactlyInAnyOrder(3, 1));
    assertThat(queue.listDeadLetters(10))
        .extracting(DeadLetter::failure)
        .contains("java.io.IOException: mail server is down");
    hasBug.set(false);
    assertThat(queue.retry("a")).isTrue();
    assertThat(queue.retry("a")).isFalse();
    assertThat(queue.retryAll()).isEqualTo(1);

    eventually(() -> assertThat(queue.stats().completed()).isEqualTo(2));
    assertThat(runs).extracting(Task::attempt).containsExactly(1, 1);
    assertThat(queue.stats().failures()).isEqualTo(4);
  }

  @Test
  void taskThatExceedsItsTimeoutIsInterrupted() {
    TaskQueue<String> queue =
        test.own(
            builder()
                .timeout(Duration.ofMillis(20))
                .concurrency(1)
                .maxAttempts(2)
                .build(task -> {
                  assertThat(Deadline.current().leftNanos())
                      .isLessThan(TimeUnit.SECONDS.toNanos(1));
                  new CountDownLatch(1).await();
                }));

    queue.submit("hangs");

    eventually(() ->
        assertThat(queue.listDeadLetters(1))
            .singleElement()
            .satisfies(dead -> {
              assertThat(dead.attempts()).isEqualTo(2);
              assertThat(dead.failure()).contains("exceeded its timeout of PT0.02S");
            }));
  }

  @Test
  void suspendedWorkerCannotCompleteATaskThatAnotherHasTakenOver() {
    CompletableFuture<Void> wakesUp = new CompletableFuture<>();
    CompletableFuture<Void> finishes = new CompletableFuture<>();
    TaskQueue<String> suspended =
        test.own(
            builder()
                .concurrency(1)
                .lease(Duration.ofHours(1))
                .build(task -> {
                  runs.add(task);
                  wakesUp.join();
                }));
    String id = suspended.submit("x").id();
    eventually(() -> assertThat(runs).hasSize(1));

    commands().zadd(key("running"), 0, id); // The hour passes.
    TaskQueue<String> successor =
        test.own(
            builder()
                .build(task -> {
                  runs.add(task);
                  finishes.join();
                }));
    eventually(() -> assertThat(runs).hasSize(2));
    wakesUp.complete(null);

    eventually(() -> assertThat(suspended.stats().fenced()).isEqualTo(1));
    assertThat(suspended.stats().completed()).isZero();
    assertThat(successor.state(id)).isEqualTo(TaskState.RUNNING);
    assertThat(runs.get(1).fencingToken()).isGreaterThan(runs.get(0).fencingToken());
    finishes.complete(null);
    eventually(() -> assertThat(successor.state(id)).isEqualTo(TaskState.DONE));
  }

  @Test
  @Tag("long")
  void taskWhoseLastLeaseExpiresIsDead() {

    TaskQueue<String> queue =
        test.own(
            builder()
                .maxAttempts(1)
                .lease(Duration.ofSeconds(3))
                .build(task -> {
                  runs.add(task);
                  new CountDownLatch(1).await();
                }));
    String id = queue.submit("crashes").id();
    eventually(() -> assertThat(runs).hasSize(1));
    RedisCommands<String, String> commands = commands();

    eventually(() -> {
      commands.zadd(key("running"), io.lettuce.core.ZAddArgs.Builder.xx(), 0, id);
      assertThat(queue.listDeadLetters(10))
          .singleElement()
          .satisfies(dead -> assertThat(dead.failure()).contains("lease expired"));
    });

    eventually(() ->
        assertThat(queue.describe()).as("the handler is interrupted").contains("have 0 tasks"));
  }

  /**
   * Fails if heartbeats stop at the start of a shutdown, because the task would then run twice, as
   * in db-scheduler#365.
   */
  @Test
  void closeRenewsTheLeaseUntilTheRunningTaskHasFinished() {
    CompletableFuture<Void> finishes = new CompletableFuture<>();
    TaskQueue<String> client = test.own(builder().buildWithoutWorkers());
    TaskQueue<String> queue =
        builder()
            .concurrency(1)
            .lease(Duration.ofMillis(300))
            .shutdownTimeout(Duration.ofMinutes(5))
            .build(task -> {
              runs.add(task);
              finishes.join();
            });
    String id = client.submit("slow").id();
    eventually(() -> assertThat(runs).hasSize(1));
    RedisCommands<String, String> commands = commands();

    CompletableFuture<Void> closed =
        CompletableFuture.runAsync(queue::close, work -> new Thread(work).start());
    double expiry = commands.zscore(key("running"), id);
    eventually(() -> assertThat(commands.zscore(key("running"), id)).isGreaterThan(expiry + 300));
    finishes.complete(null);
    closed.join();

    assertThat(client.state(id)).isEqualTo(TaskState.DONE);
    assertThatIllegalStateException().isThrownBy(() -> queue.submit("x"));
  }

  @Test
  void closeReturnsATaskThatItHasToInterrupt() {
    TaskQueue<String> queue =
        builder()
            .maxAttempts(1)
            .shutdownTimeout(Duration.ofMillis(1))
            .build(task -> {
              runs.add(task);
              new CountDownLatch(1).await();
            });
    queue.submit("long");
    eventually(() -> assertThat(runs).hasSize(1));

    queue.close();
    test.own(builder().build(runs::add));

    eventually(() -> assertThat(runs).extracting(Task::attempt).containsExactly(1, 1));
  }

  @Test
  @Tag("long")
  void prefetchedTasksDoNotWaitBehindASlowOne() {
    CompletableFuture<Void> finishes = new CompletableFuture<>();
    TaskQueue<String> client = test.own(builder().buildWithoutWorkers());
    IntStream.range(0, 200).forEach(i -> client.submit(i == 150 ? "slow" : "short"));
    test.own(
        builder()
            .concurrency(1)
            .build(task -> {
              runs.add(task);
              if (task.payload().equals("slow")) {
                finishes.join();
              }
            }));
    test.own(() -> finishes.complete(null));
    eventually(() -> assertThat(runs).extracting(Task::payload).contains("slow"));

    test.own(builder().build(runs::add));

    eventually(() -> assertThat(runs).hasSize(200));
    assertThat(runs).extracting(Task::id).doesNotHaveDuplicates();
    assertThat(runs).extracting(Task::attempt).containsOnly(1);
  }

  @Test
  void severalInstancesEnqueueTheLatestMissedTimeOnce() {
    RedisCommands<String, String> commands = commands();
    commands.hset(key("schedules"), "leap", "0"); // It last fired in 1970.

    for (int instance = 0; instance < 3; instance++) {
      TaskQueue<String> queue =
          test.own(builder().retention(Duration.ofMillis(1)).build(runs::add));
      queue.schedule("leap", LEAP_DAYS, "leap");
      eventually(() ->
          assertThat(queue.describe())
              .contains("due at " + LEAP_DAYS.next(Instant.now()).orElseThrow()));
      eventually(() -> assertThat(queue.backlog()).isEqualTo(EMPTY));
    }

    assertThat(runs)
        .extracting(Task::scheduledAt)
        .containsExactly(LEAP_DAYS.due(Instant.EPOCH, Instant.now()).orElseThrow());
  }

  @Test
  void tasksAndLeasesSurviveAKillOfRedis() {
    CompletableFuture<Void> finishes = new CompletableFuture<>();
    TaskQueue<String> queue =
        test.own(
            builder()
                .concurrency(1)
                .lease(Duration.ofHours(1))
                .build(task -> {
                  runs.add(task);
                  finishes.join();
                }));
    queue.submit("running");
    eventually(() -> assertThat(runs).hasSize(1));
    queue.submit("ready");

    server.kill();
    assertThatThrownBy(
            () -> Deadline.after(Duration.ofMillis(20)).call(() -> queue.submit("rejected")))
        .isInstanceOf(ResilienceException.class);
    finishes.complete(null);
    server.restart();

    eventually(() -> assertThat(queue.stats().completed()).isEqualTo(2));
    assertThat(runs).extracting(Task::payload).containsExactly("running", "ready");
  }

  @Test
  @Tag("long")
  void tokensGrowAndSchedulesContinueAfterRedisHasLostItsData() {
    TaskQueue<String> queue = test.own(builder().concurrency(1).build(runs::add));
    queue.schedule("tick", cron("* * * * * *"), "tick");
    eventually(() -> assertThat(queue.stats().completed()).isPositive());

    commands().flushall();
    int before = runs.size();

    eventually(() -> assertThat(runs).hasSizeGreaterThan(before));
    assertThat(runs.stream().map(Task::fencingToken)).isSorted().doesNotHaveDuplicates();
  }

  @Test
  void evictedTaskDoesNotStopTheQueue() {
    TaskQueue<String> client = test.own(builder().buildWithoutWorkers());
    commands().del(key("task:" + client.submit("evicted").id()));
    client.submit("kept");

    test.own(builder().build(runs::add));

    eventually(() -> assertThat(runs).extracting(Task::payload).containsExactly("kept"));
  }

  @Test
  @Tag("long")
  void namesRiskySettings() {
    RedisServer node = test.own(RedisServer.start("--maxmemory-policy", "allkeys-lru"));
    TaskQueue<String> queue =
        test.own(
            TaskQueue.builder(test.own(RedisClient.create(node.uri())), name, String.class)
                .buildWithoutWorkers());

    assertThat(queue.describe()).contains("appendonly is off", "maxmemory-policy is allkeys-lru");
  }

  @Test
  void brokenScheduleIsReportedAndDoesNotStopTheOthers() {
    TaskQueue<String> queue = test.own(builder().build(runs::add));
    queue.schedule("a", Schedule.of("stuck", after -> after), "never");
    queue.schedule("b", Schedule.of("ended", after -> null), "never");
    queue.schedule("c", Schedule.of("often", after -> after.plusNanos(1)), "often");

    eventually(() -> assertThat(runs).hasSizeGreaterThan(1));

    assertThat(runs).extracting(Task::payload).containsOnly("often");
    assertThat(queue.describe()).contains("Schedule[stuck] has returned", "no known time");
  }

  @Test
  void rejectsMisuse() {
    TaskQueue<String> queue = test.own(builder().buildWithoutWorkers());

    assertThatThrownBy(() -> queue.submit("x".repeat(1_000_001)))
        .isInstanceOf(InvalidMessageException.class);
    assertThatIllegalStateException()
        .isThrownBy(() -> queue.submit(null, "x", NOW))
        .withMessageContaining("no outbox");
    assertThatIllegalArgumentException().isThrownBy(() -> NOW.withId(""));
    assertThat(NOW.withId("x")).hasToString("TaskOptions{task-id=x}");
    assertThatThrownBy(() ->
            TaskQueue.builder(
                    test.own(RedisClient.create("redis://127.0.0.1:1")), name, String.class)
                .build(runs::add))
        .isInstanceOf(MessagingException.class)
        .hasMessageContaining("127.0.0.1");
  }

  @Test
  void changedScheduleDoesNotFireForATimeBeforeTheChange() {
    TaskQueue<String> queue = test.own(builder().build(runs::add));
    RedisCommands<String, String> commands = commands();
    commands.hset(key("schedules"), "digest", "0");
    queue.schedule("digest", LEAP_DAYS, "old");
    eventually(() -> assertThat(runs).hasSize(1));

    Schedule changed = cron("0 0 9 29 2 *");
    queue.schedule("digest", changed, "new");

    eventually(() ->
        assertThat(queue.describe())
            .contains("due at " + changed.next(Instant.now()).orElseThrow()));
    eventually(() -> assertThat(queue.backlog()).isEqualTo(EMPTY));

    assertThat(runs).extracting(Task::payload).containsExactly("old");
  }

  @Test
  @Tag("long")
  void onlyTheNewestExpressionFiresWhileReleasesOverlap() {
    TaskQueue<String> oldRelease = test.own(builder().build(runs::add));
    oldRelease.schedule("tick", cron("0/2 * * * * *"), "old");
    eventually(() -> assertThat(runs).isNotEmpty());

    TaskQueue<String> newRelease = test.own(builder().build(runs::add));
    newRelease.schedule("tick", cron("1/2 * * * * *"), "new");

    eventually(() -> assertThat(payloadsByTime()).endsWith("new", "new"));
    assertThat(String.join(" ", payloadsByTime())).doesNotContain("new old");
    assertThat(oldRelease.describe()).contains("is superseded by Schedule[1/2");

    // The release is rolled back, and its last renewal ages.
    newRelease.close();
    commands().hincrby(key("schedules"), "tick seen", -60_000);

    eventually(() -> assertThat(payloadsByTime()).endsWith("old"));
  }

  private List<String> payloadsByTime() {
    return runs.stream()
        .sorted(Comparator.comparing(Task::scheduledAt))
        .map(Task::payload)
        .toList();
  }

  sealed interface Job {}

  record Mail(String to) implements Job {}

  record Sms(String to) implements Job {}

  @Test
  void sealedTasksKeepTheirTypeAndAnUnknownTypeIsDead() {
    List<Job> done = new CopyOnWriteArrayList<>();
    TaskQueue<Job> client =
        test.own(
            TaskQueue.builder(redis, name, Job.class)
                .serializer(Fixture.JSON)
                .buildWithoutWorkers());
    client.submit(new Sms("ann"));
    try (var olderRelease =
        TaskQueue.builder(redis, name, Mail.class)
            .serializer(Fixture.JSON)
            .build(task -> done.add(task.payload()))) {
      eventually(() -> assertThat(olderRelease.backlog().dead()).isEqualTo(1));
    }

    client.retryAll();
    test.own(
        TaskQueue.builder(redis, name, Job.class)
            .serializer(Fixture.JSON)
            .build(task -> done.add(task.payload())));

    eventually(() -> assertThat(done).containsExactly(new Sms("ann")));
  }

  @Test
  @Tag("long")
  void recurringTaskDoesNotOverlapItself() {
    Schedule everySecond = cron("* * * * * *");
    RedisCommands<String, String> commands = commands();
    commands.hset(key("schedules"), Map.of("serial", "0", "parallel", "0"));
    TaskQueue<String> queue = test.own(builder().buildWithoutWorkers());

    queue.schedule("serial", everySecond, "serial");
    eventually(() -> assertThat(queue.backlog().ready()).isPositive());
    queue.schedule("parallel", everySecond.withOverlap(), "parallel");

    eventually(() -> assertThat(commands.keys(key("task:parallel@*"))).hasSizeGreaterThan(2));
    assertThat(commands.keys(key("task:serial@*"))).hasSize(1);
    test.own(builder().build(runs::add));
    eventually(() ->
        assertThat(runs).filteredOn(task -> task.payload().equals("serial")).hasSizeGreaterThan(1));
  }

  /** An exchange that begins with the long task's renewal must not be rejected as a whole. */
  @Test
  @Tag("long")
  void workersDrainAFullRedis() {
    CompletableFuture<Void> release = new CompletableFuture<>();
    TaskQueue<String> queue =
        test.own(
            builder().concurrency(1).lease(Duration.ofSeconds(3)).build(task -> release.join()));
    test.own(() -> release.complete(null));
    String id = queue.submit("long").id();
    eventually(() -> assertThat(queue.state(id)).isEqualTo(TaskState.RUNNING));
    String waiting = queue.submit("waiting").id();
    RedisCommands<String, String> commands = commands();
    test.own(() -> commands.configSet("maxmemory", "0"));

    commands.configSet("maxmemory", "1");

    double leasedUntil = commands.zscore(key("running"), id);
    assertThatThrownBy(() -> queue.submit("too much")).hasMessageContaining("OOM");
    eventually(() -> assertThat(commands.zscore(key("running"), id)).isGreaterThan(leasedUntil));
    assertThat(queue.state(waiting)).isEqualTo(TaskState.READY);
    release.complete(null);
    eventually(() -> assertThat(queue.state(id)).isEqualTo(TaskState.DONE));
    eventually(() -> assertThat(queue.state(waiting)).isEqualTo(TaskState.DONE));
  }

  @Test
  void taskThatReturnsAfterTheInterruptOfAShutdownIsNotDone() {
    TaskQueue<String> queue =
        builder()
            .shutdownTimeout(Duration.ofMillis(1))
            .build(task -> {
              runs.add(task);
              catchThrowable(new CountDownLatch(1)::await);
            });
    String id = queue.submit("half done").id();
    eventually(() -> assertThat(runs).hasSize(1));

    queue.close();

    assertThat(test.own(builder().buildWithoutWorkers()).state(id)).isEqualTo(TaskState.READY);
  }

  @Test
  @Tag("long")
  void workerThatCannotReachRedisStopsWhenItsLeaseEnds() {
    CompletableFuture<Throwable> ending = new CompletableFuture<>();
    test.own(
            builder()
                .lease(Duration.ofSeconds(1))
                .build(task -> {
                  if (!ending.isDone()) {
                    runs.add(task);
                    ending.complete(catchThrowable(new CountDownLatch(1)::await));
                  }
                }))
        .submit("long");
    eventually(() -> assertThat(runs).isNotEmpty());

    server.suspend();
    test.own(server::resume);

    eventually(() -> assertThat(ending.getNow(null)).isInstanceOf(InterruptedException.class));
  }

  /** The address now leads to the new primary, but the old one keeps its connections. */
  @Test
  @Tag("long")
  void queueFollowsASwitchoverBehindOneAddress() {
    RedisURI address = RedisURI.create(test.own(RedisServer.start()).uri());
    RedisClient client = test.own(RedisClient.create(address));
    TaskQueue<String> queue =
        test.own(TaskQueue.builder(client, name, String.class).buildWithoutWorkers());

    test.own(client.connect()).sync().replicaof("127.0.0.1", 1);
    address.setPort(server.port());

    assertThatThrownBy(() -> queue.submit("rejected")).hasMessageContaining("READONLY");
    String id = queue.submit("accepted").id();
    assertThat(test.own(builder().buildWithoutWorkers()).state(id)).isEqualTo(TaskState.READY);
  }

  /** The old primary's machine has vanished without closing its connections. */
  @Test
  @Tag("long")
  void queueReplacesAConnectionThatDoesNotRespond() {
    RedisServer vanished = test.own(RedisServer.start());
    RedisURI address = RedisURI.create(vanished.uri());
    RedisClient client = test.own(RedisClient.create(address));
    TaskQueue<String> queue =
        test.own(TaskQueue.builder(client, name, String.class).buildWithoutWorkers());

    vanished.suspend();
    address.setPort(server.port());

    assertThatThrownBy(() -> queue.submit("unanswered")).isInstanceOf(MessagingException.class);
    assertThat(queue.state(queue.submit("accepted").id())).isEqualTo(TaskState.READY);
  }

  /** The application has disabled Lettuce's reconnects, because they can repeat commands. */
  @Test
  @Tag("long")
  void workersRecoverFromAResetWithoutAutoReconnect() {
    RedisClient client = test.own(RedisClient.create(server.uri()));
    client.setOptions(ClientOptions.builder().autoReconnect(false).build());
    test.own(TaskQueue.builder(client, name, String.class).build(runs::add));

    commands().clientKill(KillArgs.Builder.typeNormal());
    test.own(builder().buildWithoutWorkers()).submit("after the reset");

    eventually(() -> assertThat(runs).isNotEmpty());
  }

  /** The handler would receive the number 123. */
  @Test
  void rejectsAStringOrBytesThatAQueueOfAWiderTypeWouldParse() {
    TaskQueue<Object> queue =
        test.own(TaskQueue.builder(redis, name, Object.class).buildWithoutWorkers());

    assertThatThrownBy(() -> queue.submit("123")).hasMessageContaining("a different value");
    assertThatThrownBy(() -> queue.submit(new byte[] {'1'}))
        .hasMessageContaining("a different value");
  }
}
