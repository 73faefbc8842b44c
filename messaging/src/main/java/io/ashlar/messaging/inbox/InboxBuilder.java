package io.ashlar.messaging.inbox;

import static java.util.Objects.requireNonNull;

import io.ashlar.messaging.Bus;
import io.ashlar.messaging.Envelope;
import io.ashlar.messaging.MessagingException;
import io.ashlar.messaging.Serializer;
import io.ashlar.messaging.Tracing;
import io.ashlar.messaging.engine.Checks;
import io.ashlar.messaging.engine.Database;
import io.ashlar.messaging.engine.RetryPolicy;
import io.ashlar.messaging.engine.Watchdog;
import io.ashlar.messaging.format.Buckets;
import io.ashlar.resilience.retry.Backoff;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import javax.sql.DataSource;

/** The options of an {@link Inbox}. Not thread-safe. */
public final class InboxBuilder {
  final Database database;
  final Bus bus;
  final String topic;
  final String group;
  Serializer serializer = Serializer.json();
  Tracing tracing = Tracing.none();
  RetryPolicy retries = RetryPolicy.DEFAULT;
  Consumer<? super DeadLetter> onDeadLetter = letter -> {};
  String idHeader = Envelope.ID;
  boolean skipsTombstones;
  int concurrency = 1;
  int maxBatch = 500;
  Duration timeout = Watchdog.DEFAULT_TIMEOUT;
  Duration retention = Duration.ofDays(7);
  Duration shutdownTimeout = Duration.ofSeconds(30);
  Duration pollInterval = Duration.ofMillis(200);

  InboxBuilder(DataSource dataSource, Bus bus, String topic, String group) {
    this.database = new Database(dataSource);
    this.bus = requireNonNull(bus, "bus");
    this.topic = Checks.name("topic", topic);
    this.group = Checks.name("group", group);
  }

  /**
   * Sets how bytes become payloads. A message that cannot be deserialized immediately becomes a
   * dead letter.
   *
   * @param serializer {@link Serializer#json} by default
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
   * Sets the number of threads that receive, each a member of the group with its own partitions.
   * Four more threads work on stored messages. Each needs a connection while it works.
   *
   * @param threads from 1 to 64; 1 by default
   * @return this builder
   */
  public InboxBuilder concurrency(int threads) {
    this.concurrency = Checks.range("concurrency", threads, 1, Buckets.COUNT);
    return this;
  }

  /**
   * Sets the most messages that share a transaction. The inbox never waits to fill a batch, and
   * commits after a second at the latest. If a handler fails, those before it in the batch are
   * rolled back and run again. Choose 1 if they have costly effects outside the database.
   *
   * <p>A handler whose SQL contains {@code SET} or {@code set_config} ends its batch, so the
   * setting does not reach the next message. The inbox cannot see a setting that a database
   * function makes; choose 1 in that case, too.
   *
   * @param messages from 1 to 10,000; 500 by default
   * @return this builder
   */
  public InboxBuilder maxBatch(int messages) {
    this.maxBatch = Checks.range("maxBatch", messages, 1, 10_000);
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
   * Sets after how many failures a message becomes a dead letter.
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
   * Sets which failures are retried. The others immediately make a dead letter.
   *
   * @param predicate receives what the handler threw; accepts everything by default
   * @return this builder
   */
  public InboxBuilder retryIf(Predicate<Throwable> predicate) {
    retries = retries.withRetryIf(predicate);
    return this;
  }

  /**
   * Sets a listener that is called after a dead letter was stored, in the inbox's thread. A crash
   * can skip the call. What it throws is logged.
   *
   * @param listener must not block
   * @return this builder
   */
  public InboxBuilder onDeadLetter(Consumer<? super DeadLetter> listener) {
    this.onDeadLetter = requireNonNull(listener, "listener");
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
   * Makes the inbox pass over messages with an empty payload, such as the tombstone that Debezium
   * sends after a deletion. Otherwise they are deserialized like any other, which fails for JSON.
   *
   * @return this builder
   */
  public InboxBuilder skipTombstones() {
    this.skipsTombstones = true;
    return this;
  }

  /**
   * Sets how long ids are kept: to recognize duplicates, and for {@link Inbox#trace}. Positions and
   * dead letters are kept indefinitely.
   *
   * @param retention should be at least that of the topic; 7 days by default
   * @return this builder
   */
  public InboxBuilder retention(Duration retention) {
    this.retention = Checks.time("retention", retention);
    return this;
  }

  /**
   * Sets how often the inbox queries its database for due retries and for positions that a failover
   * or an operator has changed. A longer interval makes an idle inbox cheaper and delays retries.
   * New messages never wait for it.
   *
   * @param interval at least 1 ms; 200 ms by default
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
   * Creates the inbox and starts receiving. The broker need not be running.
   *
   * @param <T> the type of the payloads
   * @param type the class of the payloads
   * @param handler the reaction to each message
   * @return the inbox, which the caller closes
   * @throws IllegalStateException if the schema is not installed
   * @throws MessagingException if the database cannot be reached
   */
  public <T> Inbox build(Class<T> type, MessageHandler<T> handler) {
    Inbox inbox = new Inbox(this, requireNonNull(type, "type"), requireNonNull(handler, "handler"));
    inbox.start();
    return inbox;
  }
}
