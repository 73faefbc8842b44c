package io.ashlar.messaging.inbox;

import static java.util.Objects.requireNonNull;

import io.ashlar.messaging.Bus;
import io.ashlar.messaging.Envelope;
import io.ashlar.messaging.MessageType;
import io.ashlar.messaging.MessagingException;
import io.ashlar.messaging.Serializer;
import io.ashlar.messaging.Tombstone;
import io.ashlar.messaging.Tracing;
import io.ashlar.messaging.engine.Checks;
import io.ashlar.messaging.engine.Database;
import io.ashlar.messaging.engine.RetryPolicy;
import io.ashlar.messaging.engine.TypeRegistry;
import io.ashlar.messaging.engine.Watchdog;
import io.ashlar.resilience.retry.Backoff;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import javax.sql.DataSource;

/** Builds an {@link Inbox}. Not thread-safe. */
public final class InboxBuilder {
  private final Database database;
  private final Bus bus;
  private final String topic;
  private final String group;
  private Serializer serializer = Serializer.none();
  private Tracing tracing = Tracing.none();
  private RetryPolicy retries = RetryPolicy.DEFAULT;
  private String idHeader = Envelope.ID;
  private TypeRegistry<MessageHandler<Object>> handlers = TypeRegistry.empty();
  private int concurrency = 1;
  private Duration timeout = Watchdog.DEFAULT_TIMEOUT;
  private Duration retention = Duration.ofDays(7);
  private Duration shutdownTimeout = Duration.ofSeconds(30);
  private Duration pollInterval = Duration.ofSeconds(10);

  InboxBuilder(DataSource dataSource, Bus bus, String topic, String group) {
    this.database = new Database(dataSource);
    this.bus = requireNonNull(bus, "bus");
    this.topic = Checks.name("topic", topic);
    this.group = Checks.name("group", group);
  }

  /**
   * Sets the payload serializer. A message that cannot be deserialized immediately becomes a dead
   * letter.
   *
   * @param serializer by default {@link Serializer#none}, for strings and bytes only
   * @return this builder
   */
  public InboxBuilder serializer(Serializer serializer) {
    this.serializer = requireNonNull(serializer, "serializer");
    return this;
  }

  /**
   * Creates a span for each attempt of the handler, in the trace of its message.
   *
   * @param tracing such as a {@code MessagingTracing}; none by default
   * @return this builder
   */
  public InboxBuilder tracing(Tracing tracing) {
    this.tracing = requireNonNull(tracing, "tracing");
    return this;
  }

  /**
   * Sets the number of receiving threads. Each is a member of the group with its own partitions.
   * Four more threads retry stored messages and delete expired ids. Each thread needs a connection
   * while it works.
   *
   * @param threads from 1 to 64; 1 by default
   * @return this builder
   */
  public InboxBuilder concurrency(int threads) {
    this.concurrency = Checks.range("concurrency", threads, 1, Checks.MAX_PARTITIONS);
    return this;
  }

  /**
   * Sets the time after which a handler is interrupted and its connection is aborted. The attempt
   * then fails with a {@link TimeoutException}, whose stack trace shows where the handler was. A
   * handler that ignores the interrupt keeps its thread, but holds no locks.
   *
   * @param timeout at least 1 ms; 5 minutes by default
   * @return this builder
   */
  public InboxBuilder timeout(Duration timeout) {
    this.timeout = Checks.time("timeout", timeout);
    return this;
  }

  /**
   * Sets the number of failed attempts after which a message becomes a dead letter.
   *
   * @param attempts at least 1; 20 by default, which take about an hour
   * @return this builder
   */
  public InboxBuilder maxAttempts(int attempts) {
    retries = retries.withMaxAttempts(attempts);
    return this;
  }

  /**
   * Sets the waits between attempts.
   *
   * @param backoff by default from 1 second to 10 minutes, with equal jitter
   * @return this builder
   */
  public InboxBuilder backoff(Backoff backoff) {
    retries = retries.withBackoff(backoff);
    return this;
  }

  /**
   * Sets which failures are retried. Any other failure immediately makes the message a dead letter.
   *
   * @param predicate receives what the handler threw; accepts everything by default
   * @return this builder
   */
  public InboxBuilder retryIf(Predicate<Throwable> predicate) {
    retries = retries.withRetryIf(predicate);
    return this;
  }

  /**
   * Sets the header by which messages of foreign producers are de-duplicated. A message without it
   * is identified by its place in the topic, so a producer's retry is then not recognized.
   *
   * @param name {@code ce_id} by default, as in CloudEvents. Debezium uses {@code id}
   * @return this builder
   */
  public InboxBuilder idHeader(String name) {
    this.idHeader = Checks.id("idHeader", name);
    return this;
  }

  /**
   * Sets how long ids are kept to recognize duplicates. Positions and dead letters are kept
   * indefinitely.
   *
   * @param retention should be at least the topic's retention time; 7 days by default
   * @return this builder
   */
  public InboxBuilder retention(Duration retention) {
    this.retention = Checks.time("retention", retention);
    return this;
  }

  /**
   * Sets how often an idle inbox queries its database for changes by a failover, an operator or
   * another instance. New messages and the retries of this instance do not wait for it.
   *
   * @param interval at least 1 ms; 10 seconds by default
   * @return this builder
   */
  public InboxBuilder pollInterval(Duration interval) {
    pollInterval = Checks.time("pollInterval", interval);
    return this;
  }

  /**
   * Sets how long {@link Inbox#close} waits for running handlers before it interrupts them.
   *
   * @param timeout at least 1 ms; 30 seconds by default
   * @return this builder
   */
  public InboxBuilder shutdownTimeout(Duration timeout) {
    this.shutdownTimeout = Checks.time("shutdownTimeout", timeout);
    return this;
  }

  /**
   * Registers the handler for a payload type. A message whose type has no handler becomes a dead
   * letter.
   *
   * <ul>
   *   <li>A record, enum or concrete class receives the messages with its {@linkplain MessageType
   *       type name}.
   *   <li>A sealed type receives the messages of all its variants.
   *   <li>{@code byte[]}, {@code String} or an open interface such as {@code Map} receives all
   *       types that have no other handler, except for a {@link Tombstone}.
   * </ul>
   *
   * <p>If only one type name is registered, its handler also receives foreign records that name no
   * type.
   *
   * @param <T> the payload type
   * @param type the payload class
   * @param handler called for each such message
   * @return this builder
   * @throws IllegalArgumentException if the type name already has a handler
   */
  public <T> InboxBuilder on(Class<T> type, MessageHandler<T> handler) {
    handlers = handlers.with(requireNonNull(type, "type"), erase(handler));
    return this;
  }

  /**
   * Registers the handler for a type name that differs from the class name, for example a foreign
   * producer's.
   *
   * @param <T> the payload type
   * @param typeName the value of the {@code ce_type} header
   * @param type the class into which the payload is deserialized
   * @param handler called for each such message
   * @return this builder
   * @throws IllegalArgumentException if the type name already has a handler
   */
  public <T> InboxBuilder on(String typeName, Class<T> type, MessageHandler<T> handler) {
    handlers =
        handlers.with(
            Checks.id("typeName", typeName), requireNonNull(type, "type"), erase(handler));
    return this;
  }

  @SuppressWarnings("unchecked") // A handler only gets instances of its registered class.
  private static MessageHandler<Object> erase(MessageHandler<?> handler) {
    return (MessageHandler<Object>) requireNonNull(handler, "handler");
  }

  /**
   * Creates the inbox and starts receiving. The broker need not be running.
   *
   * @return the inbox, which the caller closes
   * @throws IllegalStateException if no handler is registered, the schema is not installed, or the
   *     database's encoding cannot store all of Unicode
   * @throws MessagingException if the database cannot be reached
   */
  public Inbox build() {
    return start(handlers);
  }

  /**
   * Combines {@link #on(Class, MessageHandler)} and {@link #build()}, without changing this
   * builder.
   *
   * @param <T> the payload type
   * @param type the payload class
   * @param handler called for each such message
   * @return the inbox, which the caller closes
   */
  public <T> Inbox build(Class<T> type, MessageHandler<T> handler) {
    return start(handlers.with(requireNonNull(type, "type"), erase(handler)));
  }

  private Inbox start(TypeRegistry<MessageHandler<Object>> all) {
    if (all.byName().isEmpty()) {
      throw new IllegalStateException("the inbox has no handler: call on(type, handler)");
    }
    InboxSettings settings =
        new InboxSettings(
            bus,
            all,
            serializer,
            tracing,
            retries,
            idHeader,
            concurrency,
            timeout,
            retention,
            shutdownTimeout,
            pollInterval);
    Inbox inbox = new Inbox(ConsumerGroup.join(database, topic, group), settings);
    inbox.start();
    return inbox;
  }
}
