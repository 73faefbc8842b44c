package io.ashlar.messaging.inbox;

import io.ashlar.messaging.Envelope;
import io.ashlar.messaging.Tombstone;
import io.ashlar.messaging.Tracing;
import io.ashlar.messaging.engine.Failures;
import io.ashlar.messaging.engine.HandlerTransaction;
import io.ashlar.messaging.engine.RetryPolicy;
import io.ashlar.messaging.engine.TraceParent;
import io.ashlar.messaging.engine.Watchdog;
import java.sql.Connection;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;

/** Calls the user's handler, and counts and reports the outcomes. Thread-safe. */
final class HandlerInvoker {
  private static final Logger LOG = LoggerFactory.getLogger(HandlerInvoker.class);

  /**
   * The number of transient failures, such as deadlocks and lost connections, that are
   * <i>excused</i>: the handler runs again, and they do not count as a failed attempt.
   */
  private static final int MAX_EXCUSED_FAILURES = 3;

  private static final int MAX_EXCUSED_MESSAGES = 10_000;

  private final ConsumerGroup group;
  private final InboxSettings settings;

  /** The name of the broker in spans, such as "kafka". */
  private final String system;

  private final Runnable onRetry;
  private final Watchdog watchdog;

  /** The number of excused failures of each message that failed recently, by the hash of its id. */
  private final Map<UUID, Integer> excused = new ConcurrentHashMap<>();

  private final LongAdder handled = new LongAdder();
  private final LongAdder duplicates = new LongAdder();
  private final LongAdder failures = new LongAdder();
  private final LongAdder handlerNanos = new LongAdder();

  /** A failed attempt and its consequence: a retry after a delay, or {@link RetryPolicy#NEVER}. */
  record Failure(ReceivedMessage message, int attempt, Throwable cause, long delayMillis) {}

  /** Statements and a handler call that commit together. */
  interface Work {
    void run(HandlerTransaction transaction) throws Exception;
  }

  HandlerInvoker(ConsumerGroup group, InboxSettings settings, Runnable onRetry) {
    this.group = group;
    this.settings = settings;
    this.onRetry = onRetry;
    system =
        settings.bus().getClass().getSimpleName().replaceFirst("Bus$", "").toLowerCase(Locale.ROOT);
    watchdog = new Watchdog("inbox " + group, settings.timeout());
  }

  void inTransaction(Work work) throws Exception {
    group
        .database()
        .transaction(connection -> {
          HandlerTransaction transaction = new HandlerTransaction(connection, watchdog);
          work.run(transaction);
          transaction.commit();
          return true;
        });
  }

  Watchdog watchdog() {
    return watchdog;
  }

  /** Calls the handler in a transaction that {@link HandlerTransaction#lend} has prepared. */
  void call(HandlerTransaction transaction, ReceivedMessage message, int attempt) throws Exception {
    Tracing.Span span =
        settings.tracing().process(system, group.topic(), message.id, message.envelope.headers());
    Throwable failure = null;
    long start = System.nanoTime();
    try {
      MDC.put("message-id", message.id);
      MDC.put(Envelope.TRACEPARENT, traceOf(message));
      transaction.call(() -> "message " + message.id, lent -> dispatch(lent, message, attempt));
    } catch (Throwable e) {
      failure = e;
      throw e;
    } finally {
      handlerNanos.add(System.nanoTime() - start);
      span.end(failure);
      MDC.clear();
    }
  }

  private void dispatch(Connection connection, ReceivedMessage received, int attempt)
      throws Exception {
    Envelope envelope = received.envelope;
    var registration = settings.handlers().find(envelope);
    Object payload =
        envelope.isTombstone()
            ? Tombstone.INSTANCE
            : settings.serializer().deserialize(envelope.payload(), registration.type());
    Message<Object> message =
        new Message<>(
            received.id,
            group.topic(),
            envelope.key(),
            payload,
            envelope.headers(),
            received.producedAt,
            attempt,
            idempotencyKey(received));
    registration.handler().handle(connection, message);
  }

  private String idempotencyKey(ReceivedMessage message) {
    return group + "/" + message.idHash;
  }

  private static String traceOf(ReceivedMessage message) {
    return message.envelope.headers().getOrDefault(Envelope.TRACEPARENT, "");
  }

  /**
   * Tries to excuse a failure, and returns false if it must count as an attempt instead. A deadlock
   * or a lost connection is usually not the message's fault, unless it keeps recurring. A database
   * outage of any length causes only one such failure, because no handler is called while it lasts.
   */
  boolean tryExcuse(ReceivedMessage message, Throwable failure) {
    if (excused.size() > MAX_EXCUSED_MESSAGES) {
      excused.clear();
    }
    if (Failures.isTransient(failure)
        && excused.merge(message.idHash, 1, Integer::sum) <= MAX_EXCUSED_FAILURES) {
      return true;
    }
    excused.remove(message.idHash);
    return false;
  }

  Failure failureOf(ReceivedMessage message, int attempt, Throwable cause) {
    return new Failure(message, attempt, cause, settings.retries().delayMillis(attempt, cause));
  }

  /** Counts the outcomes of a transaction that has committed. */
  void committed(int handledMessages, int duplicateMessages) {
    handled.add(handledMessages);
    duplicates.add(duplicateMessages);
  }

  /** Reports a failure that the database has recorded. */
  void failed(Failure failure) {
    failures.increment();
    TraceParent.logIn(traceOf(failure.message()), () -> report(failure));
  }

  private void report(Failure failure) {
    ReceivedMessage message = failure.message();
    String description = Failures.describe(failure.cause());
    if (failure.delayMillis() != RetryPolicy.NEVER) {
      LOG.warn(
          "{}: attempt {} of message {} has failed; next attempt in {} ms: {}",
          group,
          failure.attempt(),
          message.id,
          failure.delayMillis(),
          description);
      onRetry.run();
      return;
    }
    LOG.error(
        "{}: message {} is a dead letter after {} attempts; key {} is parked until you call"
            + " retry or discard",
        group,
        message.id,
        failure.attempt(),
        message.envelope.key(),
        failure.cause());
  }

  InboxStats stats(Duration lag) {
    return new InboxStats(
        handled.sum(),
        duplicates.sum(),
        failures.sum(),
        watchdog.timeouts(),
        Duration.ofNanos(handlerNanos.sum()),
        lag);
  }
}
