package io.ashlar.messaging.outbox;

import static java.util.Objects.requireNonNull;

import io.ashlar.messaging.Bus;
import io.ashlar.messaging.DeadLetter;
import io.ashlar.messaging.DeadLetterQueue;
import io.ashlar.messaging.Envelope;
import io.ashlar.messaging.InvalidMessageException;
import io.ashlar.messaging.MessagingException;
import io.ashlar.messaging.Sender;
import io.ashlar.messaging.Serializer;
import io.ashlar.messaging.Tombstone;
import io.ashlar.messaging.Tracing;
import io.ashlar.messaging.engine.Checks;
import io.ashlar.messaging.engine.CloseActions;
import io.ashlar.messaging.engine.Database;
import io.ashlar.messaging.engine.Failures;
import io.ashlar.messaging.engine.TraceParent;
import io.ashlar.messaging.engine.TypeRegistry;
import io.ashlar.messaging.format.MessageIds;
import io.ashlar.messaging.format.OutboxHeaders;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.concurrent.Waits;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import javax.sql.DataSource;

/**
 * A transactional outbox: a message is sent if and only if the transaction that wrote it commits.
 *
 * <pre>{@code
 * insertOrder(connection, order);
 * outbox.send(connection, "orders", order.id(), order);
 * connection.commit();
 * }</pre>
 *
 * <p>A service cannot commit to a database and send to a broker atomically: it can die between the
 * two. So {@link #send} only inserts a row, and a relay in the background sends committed rows. The
 * relays of all instances share this work by topic. A relay can die, too, and its successor then
 * sends some messages again. Each message carries an id by which an inbox recognizes such
 * duplicates.
 *
 * <p>Messages with equal topic and key are sent in the order of the calls of {@code send}, if their
 * transactions do not overlap. Updating the key's own row before {@code send} ensures that.
 *
 * <p>While the broker is unavailable, the relay keeps retrying. A message that the broker rejects
 * becomes a {@link DeadLetter}, and holds up only its own key.
 *
 * <p>Thread-safe. The relay's threads keep the JVM alive until {@link #close}.
 */
public final class Outbox implements DeadLetterQueue, AutoCloseable {
  /** Topics with this prefix are not sent to the bus, but wait for a {@linkplain #route route}. */
  public static final String ROUTED_PREFIX = "ashlar.";

  /**
   * An optional header that identifies the business event behind a message, such as {@code
   * reorder-17}. Messages with equal topic, type, key and idempotency key get the same id, so an
   * inbox handles only the first of them, provided that they come from outboxes with the same name.
   * The value has 1 to 500 characters. The header itself is not sent.
   */
  public static final String IDEMPOTENCY_KEY = "ashlar-idempotency-key";

  private static final Duration DRAIN_INTERVAL = Duration.ofMillis(5);

  private final CloseActions closeActions = new CloseActions();
  private final String name;
  private final OutboxWriter writer;
  private final Serializer serializer;
  private final Tracing tracing;
  private final InstantSource clock;
  private final Routes routes;
  private final OutboxTables tables;
  private final Relay relay;

  private volatile boolean isClosed;

  Outbox(Database database, Sender sender, OutboxSettings settings) {
    name = settings.name();
    serializer = settings.serializer();
    tracing = settings.tracing();
    clock = settings.clock();
    routes = new Routes(sender);
    tables = new OutboxTables(database);
    database.requireSchema("messaging");
    tables.requireOwner(name);
    writer = new OutboxWriter(database);
    relay = new Relay(settings, tables, routes);
  }

  /**
   * Returns a builder for an outbox.
   *
   * @param dataSource the application's database, for the relay; should be a pool
   * @param sender where the relay sends, usually a {@link Bus}
   * @param name identifies this outbox and its destination: up to 249 letters, digits, dots,
   *     underscores and hyphens. It appears in logs, meters and the {@code ce_source} header. A
   *     database schema keeps the first name that was used, and rejects any other. All instances
   *     with this name send each other's messages, so they must use the same broker
   * @return a builder
   */
  public static OutboxBuilder builder(DataSource dataSource, Sender sender, String name) {
    return new OutboxBuilder(dataSource, sender, name);
  }

  void startRelay() {
    relay.start();
  }

  /**
   * Writes a message without additional headers; see {@link #send(Connection, String, String,
   * Object, Map)}.
   *
   * @param connection the caller's transaction
   * @param topic the topic
   * @param key messages with equal keys keep their order
   * @param payload the content
   * @return the id of the message
   */
  public UUID send(Connection connection, String topic, String key, Object payload) {
    return send(connection, topic, key, payload, Map.of());
  }

  /**
   * Writes a message in the caller's transaction. It is sent after the transaction has committed.
   *
   * <p>Unless the headers contain a {@code traceparent}, it comes from the {@linkplain
   * OutboxBuilder#tracing tracing}, or from SLF4J's MDC, where an inbox, Micrometer Tracing and
   * OpenTelemetry put the current trace. Otherwise a new trace begins.
   *
   * <p>An inbox's handler runs again after a restore of its database. If its messages must then be
   * recognized as duplicates, give them an {@link #IDEMPOTENCY_KEY}.
   *
   * @param connection the caller's transaction, in the database of this outbox
   * @param topic up to 249 letters, digits, dots, underscores and hyphens
   * @param key messages with equal keys keep their order
   * @param payload the content, which is serialized immediately, or a {@link Tombstone}
   * @param headers additional headers; the id, the source and the time are always set by the
   *     outbox. The outbox also sets {@link Envelope#TYPE}. It keeps the caller's value only if the
   *     payload is a string, bytes or a map, and the headers contain no message id
   * @return the id of the message
   * @throws InvalidMessageException if the payload cannot be serialized or the broker would reject
   *     its size; nothing was written
   * @throws MessagingException if the database fails; its cause is the {@link SQLException}
   * @throws IllegalStateException if the connection is in auto-commit mode or leads to another
   *     database or schema than the relay reads, or this outbox is closed
   */
  public UUID send(
      Connection connection,
      String topic,
      String key,
      Object payload,
      Map<String, String> headers) {
    Checks.open(isClosed, this);
    Checks.name("topic", topic);
    requireNonNull(key, "key");
    Map<String, String> allHeaders = new HashMap<>(headers);
    Tracing.Span span = tracing.send("outbox", topic, allHeaders);
    UUID id;
    try {
      id = write(connection, topic, key, payload, allHeaders);
    } catch (Throwable e) {
      span.end(e);
      throw e;
    }
    span.end(null);
    return id;
  }

  private UUID write(
      Connection connection,
      String topic,
      String key,
      Object payload,
      Map<String, String> allHeaders) {
    Instant now = Instant.ofEpochMilli(clock.millis());
    Class<?> type = TypeRegistry.classOf(requireNonNull(payload, "payload"));
    // A handler may forward the headers of the message that it received. They contain an id, and
    // their type must not be applied to the new payload.
    if (!TypeRegistry.isUntyped(type)
        || !allHeaders.containsKey(Envelope.TYPE)
        || allHeaders.containsKey(Envelope.ID)) {
      allHeaders.put(Envelope.TYPE, TypeRegistry.nameOf(type));
    }
    String idScope = topic + "/" + allHeaders.get(Envelope.TYPE) + "/" + key;
    String idempotencyKey = allHeaders.remove(IDEMPOTENCY_KEY);
    UUID id =
        idempotencyKey != null
            ? MessageIds.derive(idScope + "\0" + Checks.id(IDEMPOTENCY_KEY, idempotencyKey))
            : MessageIds.next(now);
    allHeaders.putAll(OutboxHeaders.of(name, topic, id, now));
    allHeaders.computeIfAbsent(Envelope.TRACEPARENT, absent -> TraceParent.currentOrNew(id));
    Envelope envelope =
        new Envelope(
            key, allHeaders, payload instanceof Tombstone ? null : serializer.serialize(payload));
    routes.checkSize(topic, envelope.sizeBytes());

    writer.insert(connection, id, now, topic, envelope);
    return wakeRelayAndReturn(id);
  }

  private <R> R wakeRelayAndReturn(R result) {
    relay.expectCommit();
    return result;
  }

  @Override
  public List<DeadLetter> listDeadLetters(int limit) {
    return tables.listDeadLetters(Checks.range("limit", limit, 1, 10_000));
  }

  @Override
  public boolean retry(String id) {
    return wakeRelayAndReturn(tables.retry(requireNonNull(id, "id")) > 0);
  }

  @Override
  public long retryAll() {
    return wakeRelayAndReturn(tables.retry(null));
  }

  @Override
  public boolean discard(String id) {
    return wakeRelayAndReturn(tables.discard(requireNonNull(id, "id")));
  }

  /**
   * Sends a topic to another destination than the bus. A task queue uses this to receive tasks.
   *
   * @param topic begins with {@link #ROUTED_PREFIX}, so that the relays of instances without this
   *     route leave it alone
   * @param sender the destination; replaces an earlier one
   */
  public void route(String topic, Sender sender) {
    routes.add(topic, sender);
  }

  /**
   * Makes the relay send a topic's {@linkplain OutboxBuilder#retention retained} messages again,
   * for example after the broker has lost data. They keep their ids and their order within each
   * key, and new messages wait behind them. An inbox drops the messages that it has received within
   * its own retention time.
   *
   * @param topic the topic
   * @param since selects the messages sent at or after this time, by the database's clock
   * @return the number of messages that were added to the {@link #backlog}
   * @throws MessagingException if the database fails
   */
  public long replay(String topic, Instant since) {
    Checks.open(isClosed, this);
    return wakeRelayAndReturn(
        tables.replay(Checks.name("topic", topic), requireNonNull(since, "since")));
  }

  /**
   * {@return the committed messages of all instances that are not sent yet; queries the database}
   */
  public OutboxBacklog backlog() {
    return tables.backlog(clock.instant());
  }

  /**
   * Waits until the broker has all messages that were committed before this call. A sharded
   * application calls this before keys move to another database, so that their later messages
   * cannot overtake. A dead letter counts as unsent.
   *
   * @param maxWait the longest wait; the current deadline can shorten it
   * @return false if such messages are still unsent
   * @throws MessagingException if the database fails
   */
  public boolean drain(Duration maxWait) {
    Deadline deadline = Waits.within(maxWait);
    long last = wakeRelayAndReturn(tables.lastUnsent(Long.MAX_VALUE));
    while (tables.lastUnsent(last) > 0) {
      if (deadline.hasPassed()) {
        return false;
      }
      Waits.sleep(DRAIN_INTERVAL.toNanos());
    }
    return true;
  }

  /** {@return the statistics of this instance's relay} */
  public OutboxStats stats() {
    return relay.stats();
  }

  /** {@return the name in logs and meters} */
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
    return isClosed;
  }

  @Override
  public String describe() {
    return String.join(
        "\n",
        this + (isClosed ? " is closed" : "") + ": " + stats(),
        Failures.orUnknown("unsent", () -> backlog().toString()),
        relay.describe());
  }

  /**
   * Stops the relay, and waits up to 10 seconds for the batches in flight. Unsent messages remain
   * for another instance or the next start. Idempotent.
   */
  @Override
  public void close() {
    isClosed = true;
    relay.stop();
    closeActions.run();
  }

  @Override
  public String toString() {
    return "Outbox[" + name + "]";
  }
}
