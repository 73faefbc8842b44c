package io.ashlar.messaging.metrics;

import io.ashlar.messaging.inbox.Inbox;
import io.ashlar.messaging.inbox.InboxBacklog;
import io.ashlar.messaging.outbox.Outbox;
import io.ashlar.messaging.outbox.OutboxBacklog;
import io.ashlar.messaging.task.TaskBacklog;
import io.ashlar.messaging.task.TaskQueue;
import io.ashlar.resilience.meter.MeterSet;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * The meters of an outbox, an inbox or a task queue, each with the tag {@code name}. Closing the
 * measured object removes them.
 *
 * <p>Gauges of a backlog query the database, the broker or Redis at most once a second. They are
 * NaN if that fails or takes more than 2 seconds. They describe all instances, so aggregate them by
 * their maximum.
 *
 * <table>
 *   <caption>Meters; the names begin with {@code ashlar.messaging.}</caption>
 *   <tr><th>name</th><th>type</th><th>instances</th><th>what it is</th></tr>
 *   <tr><td>{@code outbox.lag}</td><td>gauge, messages</td><td>all</td><td>committed, but not
 *   acknowledged by the broker</td></tr>
 *   <tr><td>{@code outbox.age}</td><td>gauge, seconds</td><td>all</td><td>age of the oldest of
 *   these</td></tr>
 *   <tr><td>{@code outbox.dead}</td><td>gauge, messages</td><td>all</td><td>messages that the
 *   broker has rejected</td></tr>
 *   <tr><td>{@code outbox.sent}</td><td>counter</td><td>this</td><td>acknowledged messages,
 *   including those sent again</td></tr>
 *   <tr><td>{@code outbox.failures}</td><td>counter</td><td>this</td><td>failed attempts of the
 *   relay</td></tr>
 *   <tr><td>{@code inbox.lag}</td><td>gauge, messages</td><td>all</td><td>on the bus, but not
 *   committed by the group; on Kafka, transaction markers count, too</td></tr>
 *   <tr><td>{@code inbox.age}</td><td>gauge, seconds</td><td>this</td><td>age of the oldest message
 *   that is received but not processed</td></tr>
 *   <tr><td>{@code inbox.retrying}</td><td>gauge, keys</td><td>all</td><td>parked keys that wait
 *   for a retry</td></tr>
 *   <tr><td>{@code inbox.dead}</td><td>gauge, messages</td><td>all</td><td>dead letters; alert
 *   above 0</td></tr>
 *   <tr><td>{@code inbox.stored}</td><td>gauge, messages</td><td>all</td><td>messages of parked
 *   keys</td></tr>
 *   <tr><td>{@code inbox.stopped}</td><td>gauge</td><td>all</td><td>partitions that are stopped
 *   because messages may have been lost; alert if it stays above 0</td></tr>
 *   <tr><td>{@code inbox.handled}</td><td>counter</td><td>this</td><td>messages whose handler has
 *   committed</td></tr>
 *   <tr><td>{@code inbox.duplicates}</td><td>counter</td><td>this</td><td>recognized
 *   duplicates</td></tr>
 *   <tr><td>{@code inbox.failures}</td><td>counter</td><td>this</td><td>failed attempts of the
 *   handler</td></tr>
 *   <tr><td>{@code inbox.timeouts}</td><td>counter</td><td>this</td><td>handlers that exceeded
 *   their timeout, including those that still hang</td></tr>
 *   <tr><td>{@code inbox.handler}</td><td>counter, seconds</td><td>this</td><td>time spent in the
 *   handler</td></tr>
 *   <tr><td>{@code tasks.ready}, {@code tasks.delayed}, {@code tasks.running},
 *   {@code tasks.dead}</td><td>gauges</td><td>all</td><td>tasks in each state</td></tr>
 *   <tr><td>{@code tasks.age}</td><td>gauge, seconds</td><td>all</td><td>how long ago the
 *   longest-waiting ready task first became due</td></tr>
 *   <tr><td>{@code tasks.completed},
 *   {@code tasks.failures}</td><td>counters</td><td>this</td><td>successful and failed
 *   attempts</td></tr>
 *   <tr><td>{@code tasks.fenced}</td><td>counter</td><td>this</td><td>attempts that lost their
 *   lease</td></tr>
 *   <tr><td>{@code tasks.handler}</td><td>counter, seconds</td><td>this</td><td>time spent in the
 *   handler</td></tr>
 * </table>
 */
public final class MessagingMetrics implements MeterBinder {
  private static final String PREFIX = "ashlar.messaging.";
  private static final String MESSAGES = "messages";
  private static final String SECONDS = "seconds";

  private final Tags tags;
  private final Consumer<Runnable> onClose;
  private final List<Definition> definitions;

  private record Definition(
      String name, @Nullable String unit, boolean isCounter, DoubleSupplier value) {}

  private MessagingMetrics(Tags tags, Consumer<Runnable> onClose, List<Definition> definitions) {
    this.tags = tags;
    this.onClose = onClose;
    this.definitions = definitions;
  }

  /**
   * {@return the meters of an outbox}
   *
   * @param outbox the outbox
   */
  public static MessagingMetrics of(Outbox outbox) {
    CachedQuery<OutboxBacklog> backlog = cached(outbox::backlog);
    return new MessagingMetrics(
        Tags.of("name", outbox.name()),
        outbox::onClose,
        List.of(
            gauge("outbox.lag", MESSAGES, () -> backlog.get(OutboxBacklog::messages)),
            gauge("outbox.age", SECONDS, () -> backlog.get(unsent -> seconds(unsent.age()))),
            gauge("outbox.dead", MESSAGES, () -> backlog.get(OutboxBacklog::dead)),
            counter("outbox.sent", MESSAGES, () -> outbox.stats().sent()),
            counter("outbox.failures", null, () -> outbox.stats().failures())));
  }

  /**
   * {@return the meters of an inbox}
   *
   * @param inbox the inbox
   */
  public static MessagingMetrics of(Inbox inbox) {
    CachedQuery<Long> lag = cached(inbox::lag);
    CachedQuery<InboxBacklog> backlog = cached(inbox::backlog);
    return new MessagingMetrics(
        Tags.of("name", inbox.name()),
        inbox::onClose,
        List.of(
            gauge("inbox.lag", MESSAGES, () -> lag.get(Long::doubleValue)),
            gauge("inbox.age", SECONDS, () -> seconds(inbox.stats().lag())),
            gauge("inbox.retrying", "keys", () -> backlog.get(InboxBacklog::retrying)),
            gauge("inbox.dead", MESSAGES, () -> backlog.get(InboxBacklog::dead)),
            gauge("inbox.stored", MESSAGES, () -> backlog.get(InboxBacklog::stored)),
            gauge("inbox.stopped", null, () -> backlog.get(InboxBacklog::stopped)),
            counter("inbox.handled", MESSAGES, () -> inbox.stats().handled()),
            counter("inbox.duplicates", MESSAGES, () -> inbox.stats().duplicates()),
            counter("inbox.failures", null, () -> inbox.stats().failures()),
            counter("inbox.timeouts", null, () -> inbox.stats().timeouts()),
            counter("inbox.handler", SECONDS, () -> seconds(inbox.stats().handlerTime()))));
  }

  /**
   * {@return the meters of a task queue}
   *
   * @param queue the queue
   */
  public static MessagingMetrics of(TaskQueue<?> queue) {
    CachedQuery<TaskBacklog> backlog = cached(queue::backlog);
    return new MessagingMetrics(
        Tags.of("name", queue.name()),
        queue::onClose,
        List.of(
            gauge("tasks.ready", null, () -> backlog.get(TaskBacklog::ready)),
            gauge("tasks.delayed", null, () -> backlog.get(TaskBacklog::delayed)),
            gauge("tasks.running", null, () -> backlog.get(TaskBacklog::running)),
            gauge("tasks.dead", null, () -> backlog.get(TaskBacklog::dead)),
            gauge("tasks.age", SECONDS, () -> backlog.get(tasks -> seconds(tasks.age()))),
            counter("tasks.completed", null, () -> queue.stats().completed()),
            counter("tasks.failures", null, () -> queue.stats().failures()),
            counter("tasks.fenced", null, () -> queue.stats().fenced()),
            counter("tasks.handler", SECONDS, () -> seconds(queue.stats().handlerTime()))));
  }

  /**
   * {@return the same meters with additional tags}
   *
   * @param extraTags the tags
   */
  public MessagingMetrics withTags(Iterable<Tag> extraTags) {
    return new MessagingMetrics(Tags.of(extraTags).and(tags), onClose, definitions);
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    MeterSet meters = new MeterSet(registry);
    for (Definition definition : definitions) {
      meters.add(PREFIX + definition.name(), tags, target -> register(target, definition));
    }
    onClose.accept(meters::remove);
  }

  /**
   * Registers one meter. Its function captures the definition, which would otherwise be
   * garbage-collected, because the registry holds only a weak reference to it.
   */
  private Meter register(MeterRegistry registry, Definition definition) {
    String name = PREFIX + definition.name();
    ToDoubleFunction<Definition> value = _ -> definition.value().getAsDouble();
    return definition.isCounter()
        ? FunctionCounter.builder(name, definition, value)
            .baseUnit(definition.unit())
            .tags(tags)
            .register(registry)
        : Gauge.builder(name, definition, value)
            .baseUnit(definition.unit())
            .tags(tags)
            .register(registry);
  }

  private static <T> CachedQuery<T> cached(Supplier<T> query) {
    return new CachedQuery<>(query, Duration.ofSeconds(2), Duration.ofSeconds(1));
  }

  private static Definition gauge(String name, @Nullable String unit, DoubleSupplier value) {
    return new Definition(name, unit, false, value);
  }

  private static Definition counter(String name, @Nullable String unit, DoubleSupplier value) {
    return new Definition(name, unit, true, value);
  }

  private static double seconds(Duration time) {
    return time.toNanos() / 1e9;
  }
}
