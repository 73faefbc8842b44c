package io.ashlar.messaging.task;

import static java.util.Objects.requireNonNull;

import io.ashlar.messaging.MessagingException;
import io.ashlar.messaging.Serializer;
import io.ashlar.messaging.Tracing;
import io.ashlar.messaging.engine.Checks;
import io.ashlar.messaging.engine.RetryPolicy;
import io.ashlar.messaging.engine.TypeRegistry;
import io.ashlar.messaging.outbox.Outbox;
import io.ashlar.resilience.retry.Backoff;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisException;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Builds a {@link TaskQueue}. Not thread-safe.
 *
 * @param <T> the type of the payloads
 */
public final class TaskQueueBuilder<T> {
  private static final int MAX_NAME_LENGTH = 200;

  private final RedisClient redis;
  private final String name;
  private final TypeRegistry<Class<T>> types;
  private Serializer serializer = Serializer.none();
  private Tracing tracing = Tracing.none();
  private RetryPolicy retries = RetryPolicy.DEFAULT;
  private @Nullable Outbox outbox;
  private int concurrency = 8;
  private Duration timeout = Duration.ofMinutes(30);
  private Duration lease = Duration.ofSeconds(30);
  private Duration pollInterval = Duration.ofMillis(100);
  private Duration retention = Duration.ofDays(1);
  private Duration shutdownTimeout = Duration.ofSeconds(30);

  TaskQueueBuilder(String name, Class<T> type, RedisClient redis) {
    this.name = Checks.name("name", name);
    Checks.range("name.length", name.length(), 1, MAX_NAME_LENGTH);
    this.types = TypeRegistry.<Class<T>>empty().with(requireNonNull(type, "type"), type);
    this.redis = redis;
  }

  /**
   * Sets the payload serializer. A task that cannot be deserialized immediately becomes a dead
   * letter.
   *
   * @param serializer by default {@link Serializer#none}, for strings and bytes only
   * @return this builder
   */
  public TaskQueueBuilder<T> serializer(Serializer serializer) {
    this.serializer = requireNonNull(serializer, "serializer");
    return this;
  }

  /**
   * Creates a span for each submission and each attempt, in the trace of the submitter.
   *
   * @param tracing such as a {@code MessagingTracing}; none by default
   * @return this builder
   */
  public TaskQueueBuilder<T> tracing(Tracing tracing) {
    this.tracing = requireNonNull(tracing, "tracing");
    return this;
  }

  /**
   * Sets the number of worker threads of this instance.
   *
   * @param threads from 1 to 1,000; 8 by default
   * @return this builder
   */
  public TaskQueueBuilder<T> concurrency(int threads) {
    this.concurrency = Checks.range("concurrency", threads, 1, 1_000);
    return this;
  }

  /**
   * Sets the number of failed attempts after which a task becomes a dead letter. An expired lease
   * counts as one, so a task that crashes its process does not do so indefinitely. If only one
   * attempt is allowed and Redis's reply to a claim is lost, the task becomes a dead letter without
   * ever having run.
   *
   * @param attempts at least 1; 20 by default, which take about an hour
   * @return this builder
   */
  public TaskQueueBuilder<T> maxAttempts(int attempts) {
    retries = retries.withMaxAttempts(attempts);
    return this;
  }

  /**
   * Sets the waits between the attempts of a task.
   *
   * @param backoff by default from 1 second to 10 minutes, with equal jitter
   * @return this builder
   */
  public TaskQueueBuilder<T> backoff(Backoff backoff) {
    retries = retries.withBackoff(backoff);
    return this;
  }

  /**
   * Sets which failures are retried. Any other failure immediately makes the task a dead letter.
   *
   * @param predicate receives what the handler threw, or a {@link TimeoutException}; accepts
   *     everything by default
   * @return this builder
   */
  public TaskQueueBuilder<T> retryIf(Predicate<Throwable> predicate) {
    retries = retries.withRetryIf(predicate);
    return this;
  }

  /**
   * Sets the time after which an attempt is interrupted and counts as failed.
   *
   * @param timeout at least 1 ms; 30 minutes by default
   * @return this builder
   */
  public TaskQueueBuilder<T> timeout(Duration timeout) {
    this.timeout = Checks.time("timeout", timeout);
    return this;
  }

  /**
   * Sets the lease duration. If a worker stops renewing its lease, its tasks are reassigned after
   * this time. It does not limit the duration of a task, because the lease is renewed three times
   * in this period.
   *
   * @param lease longer than any pause of the JVM; 30 seconds by default
   * @return this builder
   */
  public TaskQueueBuilder<T> lease(Duration lease) {
    this.lease = Checks.time("lease", lease);
    return this;
  }

  /**
   * Sets how often an idle instance looks for delayed tasks and for those of other instances. A
   * {@link #timeout} can be enforced up to this interval late.
   *
   * @param interval at least 1 ms; 100 ms by default
   * @return this builder
   */
  public TaskQueueBuilder<T> pollInterval(Duration interval) {
    this.pollInterval = Checks.time("pollInterval", interval);
    return this;
  }

  /**
   * Sets how long the {@linkplain TaskOptions#withId id} of a successful task is remembered.
   * Generated ids are remembered for a minute at most.
   *
   * @param retention at least 1 ms; one day by default
   * @return this builder
   */
  public TaskQueueBuilder<T> retention(Duration retention) {
    this.retention = Checks.time("retention", retention);
    return this;
  }

  /**
   * Sets how long {@link TaskQueue#close} waits for running tasks before it interrupts them.
   *
   * @param timeout at least 1 ms; 30 seconds by default
   * @return this builder
   */
  public TaskQueueBuilder<T> shutdownTimeout(Duration timeout) {
    this.shutdownTimeout = Checks.time("shutdownTimeout", timeout);
    return this;
  }

  /**
   * Enables the submission of tasks inside database transactions. The outbox's relay then delivers
   * them to Redis, bypassing the bus.
   *
   * @param outbox the application's outbox; the queue does not close it
   * @return this builder
   */
  public TaskQueueBuilder<T> outbox(Outbox outbox) {
    this.outbox = requireNonNull(outbox, "outbox");
    return this;
  }

  /**
   * Connects and starts the workers.
   *
   * @param handler the work
   * @return the queue, which the caller closes
   * @throws MessagingException if Redis cannot be reached
   */
  public TaskQueue<T> build(TaskHandler<T> handler) {
    return connect(requireNonNull(handler, "handler"));
  }

  /**
   * Connects an instance that only submits, and leaves the work to others.
   *
   * @return the queue, which the caller closes
   * @throws MessagingException if Redis cannot be reached
   */
  public TaskQueue<T> buildWithoutWorkers() {
    return connect(null);
  }

  private TaskQueue<T> connect(@Nullable TaskHandler<T> handler) {
    QueueScript script;
    try {
      script = new QueueScript(redis, name);
    } catch (RedisException e) {
      throw new MessagingException("cannot connect the queue " + name + " to Redis: " + e, e);
    }
    try {
      var settings =
          new QueueSettings<>(
              name,
              types,
              serializer,
              tracing,
              retries,
              concurrency,
              timeout,
              lease,
              pollInterval,
              retention,
              shutdownTimeout);
      TaskQueue<T> queue = new TaskQueue<>(settings, outbox, script, handler);
      queue.start();
      return queue;
    } catch (Throwable e) {
      script.close();
      throw e;
    }
  }
}
