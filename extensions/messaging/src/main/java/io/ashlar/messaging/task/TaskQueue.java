package io.ashlar.messaging.task;

import static java.util.Objects.requireNonNull;

import io.ashlar.messaging.DeadLetter;
import io.ashlar.messaging.DeadLetterQueue;
import io.ashlar.messaging.Envelope;
import io.ashlar.messaging.InvalidMessageException;
import io.ashlar.messaging.MessagingException;
import io.ashlar.messaging.engine.Checks;
import io.ashlar.messaging.engine.CloseActions;
import io.ashlar.messaging.engine.Failures;
import io.ashlar.messaging.engine.Loop;
import io.ashlar.messaging.outbox.Outbox;
import io.ashlar.resilience.Deadline;
import io.lettuce.core.RedisClient;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A queue of background tasks in Redis, shared by all instances of a service.
 *
 * <pre>{@code
 * TaskQueue<Mail> mails = TaskQueue.builder(redis, "mails", Mail.class)
 *     .serializer(json)
 *     .build(task -> send(task.payload()));
 * mails.submit(mail);
 * mails.schedule("digest", Schedule.of("daily", nextMorning), digest);
 * }</pre>
 *
 * <p>A task runs at least once or becomes a dead letter, as long as Redis keeps its data. A worker
 * holds a lease on the task and renews it while the handler runs. If the worker dies, the lease
 * expires and another one takes over. Each lease has a fencing token, so a worker that was only
 * suspended cannot complete or fail the task afterwards. All times are read from Redis's clock, so
 * the workers' clocks need not be synchronized.
 *
 * <p>A queue has one type of payload and one handler. Use a queue for each kind of work, or a
 * sealed interface. Thread-safe. Calls that wait for Redis end at the current {@link Deadline}, or
 * after 10 seconds with a {@link MessagingException}. The queue's threads keep the JVM alive until
 * {@link #close}.
 *
 * @param <T> the type of the payloads
 */
public final class TaskQueue<T> implements DeadLetterQueue, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TaskQueue.class);

  private final CloseActions closeActions = new CloseActions();
  private final String name;
  private final QueueSettings<T> settings;
  private final @Nullable Outbox outbox;
  private final QueueScript script;
  private final Submitter submitter;
  private final Scheduler scheduler;
  private final Workers<T> workers;
  private final AtomicBoolean isClosed = new AtomicBoolean();

  TaskQueue(
      QueueSettings<T> settings,
      @Nullable Outbox outbox,
      QueueScript script,
      @Nullable TaskHandler<T> handler) {
    this.script = script;
    name = settings.name();
    this.settings = settings;
    this.outbox = outbox;
    workers = new Workers<>(settings, script, handler);
    submitter = new Submitter(name, script, settings.retention(), workers::wake);
    scheduler = new Scheduler(name, script, submitter, settings.pollInterval(), workers::wake);
  }

  /**
   * Returns a builder for a queue on a single Redis, or one behind Sentinel.
   *
   * @param <T> the type of the payloads
   * @param redis the queue opens its own connection, and does not shut the client down
   * @param name up to 200 letters, digits, dots, underscores and hyphens; equal in all instances
   * @param type the class of the payloads
   * @return a builder
   */
  public static <T> TaskQueueBuilder<T> builder(RedisClient redis, String name, Class<T> type) {
    requireNonNull(redis, "redis");
    return new TaskQueueBuilder<>(name, type, redis);
  }

  void start() {
    risks().forEach(risk -> LOG.warn("{}: {}", this, risk));
    if (outbox != null) {
      outbox.route(outboxTopic(), submitter);
    }
    script.start();
    workers.start();
    scheduler.loop().start();
  }

  private String outboxTopic() {
    return Outbox.ROUTED_PREFIX + "tasks." + name;
  }

  /**
   * Submits a task that runs now.
   *
   * @param payload the content, at most 1,000,000 bytes when serialized
   * @return its new id
   */
  public Submission submit(T payload) {
    return submit(payload, TaskOptions.ofDefaults());
  }

  /**
   * Submits a task.
   *
   * @param payload the content, at most 1,000,000 bytes when serialized
   * @param options the task's id and due time
   * @return the task's id, and whether it was accepted as a new task
   * @throws InvalidMessageException if the payload is too large or cannot be serialized
   * @throws MessagingException if Redis fails. The task may have been submitted, so retry only with
   *     an {@linkplain TaskOptions#withId id}
   */
  public Submission submit(T payload, TaskOptions options) {
    Checks.open(isClosed(), this);
    return submitter.submit(serialize(payload), options.withTypeOf(payload), settings.tracing());
  }

  /**
   * Submits a task if and only if a database transaction commits. It travels through the
   * {@linkplain TaskQueueBuilder#outbox outbox}, so Redis need not be running. A delay begins when
   * it gets there. The outbox's size limit applies, and includes a few hundred bytes of headers.
   *
   * @param connection the caller's transaction
   * @param payload the content
   * @param options the task's id and due time
   * @return the id of the task
   * @throws IllegalStateException if the queue has no outbox, or the connection auto-commits
   */
  public String submit(Connection connection, T payload, TaskOptions options) {
    Checks.open(isClosed(), this);
    if (outbox == null) {
      throw new IllegalStateException(this + " has no outbox: set the option outbox");
    }
    String id = submitter.idOf(options);
    outbox.send(
        connection,
        outboxTopic(),
        id,
        serialize(payload),
        options.withId(id).withTypeOf(payload).values());
    return id;
  }

  private byte[] serialize(T payload) {
    byte[] bytes = settings.serializer().serialize(payload);
    Envelope task =
        new Envelope(null, TaskOptions.ofDefaults().withTypeOf(payload).values(), bytes);
    Class<?> type = settings.types().find(task).type();
    if ((payload instanceof String || payload instanceof byte[]) && payload.getClass() != type) {
      throw new InvalidMessageException(
          "a "
              + payload.getClass().getSimpleName()
              + " bypasses the serializer, and would be read as a different value: wrap it in a record, or use a queue of that type",
          null);
    }
    Checks.size(name, bytes.length, submitter.maxMessageBytes(name));
    return bytes;
  }

  /**
   * Submits a task whenever a schedule is due. Every instance should make this call at startup;
   * each run is still submitted only once. A run waits until the previous one has succeeded or is
   * dead, unless you {@linkplain Schedule#withOverlap allow overlap}. A schedule that no running
   * instance has registered does not fire.
   *
   * <p>If instances have different descriptions for one schedule, only the one that was registered
   * last fires. About 30 seconds after its last instance has stopped, the other takes over.
   *
   * @param schedule a name that is unique in this queue. A second call replaces the schedule. If
   *     its description differs, the new schedule starts at that moment
   * @param times the times at which the task runs. After an outage, only the latest missed run is
   *     submitted
   * @param payload the content of each task
   */
  public void schedule(String schedule, Schedule times, T payload) {
    Checks.open(isClosed(), this);
    scheduler.add(
        Checks.name("schedule", schedule),
        requireNonNull(times, "times"),
        serialize(payload).clone(),
        TaskOptions.ofDefaults().withTypeOf(payload));
  }

  /**
   * {@return the state of a task}
   *
   * @param id the id of the task
   */
  public TaskState state(String id) {
    return TaskState.valueOf(run("state", id).string());
  }

  /**
   * Deletes a task that is delayed, ready or dead. Its id can then be used again.
   *
   * @param id the id of the task
   * @return false if it is running, done or unknown
   */
  @Override
  public boolean discard(String id) {
    return run("discard", id).number() > 0;
  }

  @Override
  public List<DeadLetter> listDeadLetters(int limit) {
    QueueScript.Reply reply = run("dead", Checks.range("limit", limit, 1, 10_000));
    List<DeadLetter> tasks = new ArrayList<>();
    while (reply.hasNext()) {
      tasks.add(reply.deadTask());
    }
    return tasks;
  }

  @Override
  public boolean retry(String id) {
    return run("retry", id).number() > 0;
  }

  @Override
  public long retryAll() {
    long total = 0;
    String upTo = "";
    while (true) {
      QueueScript.Reply reply = run("retry_all", upTo);
      long count = reply.number();
      if (count == 0) {
        return total;
      }
      total += count;
      upTo = reply.string();
    }
  }

  /** {@return the unfinished tasks of all instances; queries Redis} */
  public TaskBacklog backlog() {
    QueueScript.Reply reply = run("backlog");
    return new TaskBacklog(
        reply.number(),
        reply.number(),
        reply.number(),
        reply.number(),
        Duration.ofMillis(reply.number()));
  }

  /** Returns warnings about Redis settings that can lose tasks. */
  private List<String> risks() {
    QueueScript.Reply reply = run("risks");
    List<String> risks = new ArrayList<>();
    while (reply.hasNext()) {
      risks.add(reply.string());
    }
    return risks;
  }

  private QueueScript.Reply run(String operation, Object... arguments) {
    Checks.open(isClosed(), this);
    return script.run(operation, List.of(arguments));
  }

  /** {@return the statistics of this instance} */
  public TaskStats stats() {
    return workers.stats();
  }

  /** {@return the name of the queue} */
  public String name() {
    return name;
  }

  /**
   * Registers an action that runs at the end of {@link #close}, or immediately if this object is
   * already closed.
   *
   * @param action for example one that removes meters
   */
  public void onClose(Runnable action) {
    closeActions.add(action);
  }

  /** {@return whether {@link #close} was called} */
  public boolean isClosed() {
    return isClosed.get();
  }

  @Override
  public String describe() {
    return String.join(
        "\n",
        this + ": " + stats(),
        Failures.orUnknown("in Redis", () -> backlog() + ", risks: " + risks()),
        workers.describe(),
        scheduler.describe());
  }

  /**
   * Takes no more tasks, and waits for the running ones while it keeps renewing their leases. After
   * the {@linkplain TaskQueueBuilder#shutdownTimeout shutdown timeout} they are interrupted and
   * returned to the queue. Until then they can still submit tasks. Idempotent.
   */
  @Override
  public void close() {
    Loop.stop(List.of(scheduler.loop()), Duration.ZERO);
    workers.stop();
    if (isClosed.compareAndSet(false, true)) {
      script.close();
    }
    closeActions.run();
  }

  @Override
  public String toString() {
    return "TaskQueue[" + name + "]";
  }
}
