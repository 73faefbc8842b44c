package io.ashlar.messaging.inbox;

import io.ashlar.messaging.Envelope;
import io.ashlar.messaging.Serializer;
import io.ashlar.messaging.Tracing;
import io.ashlar.messaging.engine.DerivedIds;
import io.ashlar.messaging.engine.Failures;
import io.ashlar.messaging.engine.Loan;
import io.ashlar.messaging.engine.RetryPolicy;
import io.ashlar.messaging.engine.TraceParent;
import io.ashlar.messaging.engine.Watchdog;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;

/** Calls the user's handler, and counts and reports the outcomes. Thread-safe. */
final class Handling<T> {
  private static final Logger LOG = LoggerFactory.getLogger(Inbox.class);

  private final Group group;
  private final Serializer serializer;
  private final Tracing tracing;
  private final String system;
  private final RetryPolicy retries;
  private final Consumer<? super DeadLetter> onDeadLetter;
  private final boolean skipsTombstones;
  private final Class<T> type;
  private final MessageHandler<T> handler;
  private final Runnable onRetry;
  private final Watchdog watchdog;
  private final LongAdder handled = new LongAdder();
  private final LongAdder duplicates = new LongAdder();
  private final LongAdder failures = new LongAdder();
  private final LongAdder handlerNanos = new LongAdder();

  /** A failed attempt and its consequence: a retry after a delay, or {@link RetryPolicy#NEVER}. */
  record Failure(Incoming message, int attempt, Throwable cause, long delayMillis) {}

  Handling(
      Group group,
      InboxBuilder options,
      Class<T> type,
      MessageHandler<T> handler,
      Runnable onRetry) {
    this.onRetry = onRetry;
    this.group = group;
    this.serializer = options.serializer;
    this.tracing = options.tracing;
    this.system =
        options.bus.getClass().getSimpleName().replaceFirst("Bus$", "").toLowerCase(Locale.ROOT);
    this.retries = options.retries;
    this.onDeadLetter = options.onDeadLetter;
    this.skipsTombstones = options.skipsTombstones;
    this.type = type;
    this.handler = handler;
    watchdog = new Watchdog("inbox " + group, options.timeout);
  }

  Watchdog watchdog() {
    return watchdog;
  }

  /** Calls the handler in a lent transaction. */
  void call(Loan loan, Incoming incoming, int attempt) throws Exception {
    Envelope envelope = incoming.envelope;
    byte[] payload = envelope.payload();
    if (skipsTombstones && payload.length == 0) {
      return;
    }
    Tracing.Span span = tracing.process(system, group.topic(), incoming.id, envelope.headers());
    try {
      MDC.put("message-id", incoming.id);
      MDC.put(Envelope.TRACEPARENT, traceOf(incoming));
      handle(loan, incoming, payload, attempt);
    } catch (Throwable e) {
      span.end(e);
      MDC.clear();
      throw e;
    }
    span.end(null);
    MDC.clear();
  }

  private static String traceOf(Incoming incoming) {
    return incoming.envelope.headers().getOrDefault(Envelope.TRACEPARENT, "");
  }

  private void handle(Loan loan, Incoming incoming, byte[] payload, int attempt) throws Exception {
    Envelope envelope = incoming.envelope;
    Message<T> message =
        new Message<>(
            incoming.id,
            group.topic(),
            envelope.key(),
            serializer.deserialize(payload, type),
            envelope.headers(),
            incoming.producedAt,
            attempt,
            group + "/" + incoming.idHash);
    long start = System.nanoTime();
    DerivedIds.begin(message.idempotencyKey(), loan);
    try {
      loan.call(() -> "message " + incoming.id, lent -> handler.handle(lent, message));
    } finally {
      DerivedIds.end();
      handlerNanos.add(System.nanoTime() - start);
    }
  }

  Failure judge(Incoming message, int attempt, Throwable cause) {
    return new Failure(message, attempt, cause, retries.delayMillis(attempt, cause));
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
    Incoming message = failure.message();
    String description = Failures.describe(failure.cause());
    if (failure.delayMillis() != RetryPolicy.NEVER) {
      LOG.atWarn()
          .addKeyValue("name", group)
          .addKeyValue("attempt", failure.attempt())
          .addKeyValue("message_id", message.id)
          .addKeyValue("delay_ms", failure.delayMillis())
          .addKeyValue("cause", description)
          .log(
              "{}: attempt {} of message {} has failed; next attempt in {} ms: {}",
              group,
              failure.attempt(),
              message.id,
              failure.delayMillis(),
              description);
      onRetry.run();
      return;
    }
    LOG.atError()
        .addKeyValue("name", group)
        .addKeyValue("message_id", message.id)
        .addKeyValue("attempt", failure.attempt())
        .addKeyValue("key", message.envelope.key())
        .setCause(failure.cause())
        .log(
            "{}: message {} is a dead letter after {} attempts; key {} is parked until you call"
                + " retry or discard",
            group,
            message.id,
            failure.attempt(),
            message.envelope.key());
    Failures.callListener(
        onDeadLetter,
        new DeadLetter(
            message.id, message.envelope, failure.attempt(), description, Instant.now(), 0));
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
