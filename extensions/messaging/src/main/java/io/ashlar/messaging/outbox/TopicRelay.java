package io.ashlar.messaging.outbox;

import static java.util.Objects.requireNonNull;

import io.ashlar.messaging.Envelope;
import io.ashlar.messaging.InvalidMessageException;
import io.ashlar.messaging.Sender;
import io.ashlar.messaging.engine.Failures;
import io.ashlar.messaging.outbox.OutboxTables.Claimed;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.concurrent.Waits;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends one topic of the outbox.
 *
 * <ol>
 *   <li>Acquire the topic's lease in the database.
 *   <li>Open a session at the broker, which fences the sessions of all earlier lease holders.
 *   <li>Claim a batch of the oldest unsent messages. This fails if the lease is lost.
 *   <li>Send the batch and wait for the broker, without holding a database connection.
 *   <li>Mark the batch as sent, and continue with step 3.
 * </ol>
 *
 * <p>A batch is always claimed after its session was opened. If the broker accepts the batch, no
 * other relay has opened a session since, so none has sent a later batch. A suspended relay can
 * therefore never append a stale message to a key, whatever the clocks say. After any failure the
 * relay starts again at step 1.
 *
 * <p>Each claim gives the lease a new token. A database that has lost the batch in a failover or a
 * restore can assign its sequence numbers to other messages. It has then lost the token too, so
 * step 5 cannot mark those messages as sent.
 *
 * <p>A message that the broker rejects fails its whole batch. The relay halves the batch until that
 * message is alone, and then makes it a dead letter.
 *
 * <p>One thread at a time runs rounds. Another may call {@link #keepLease}.
 */
final class TopicRelay {
  private static final Logger LOG = LoggerFactory.getLogger(TopicRelay.class);
  private static final int RENEWALS_PER_LEASE = 3;
  private static final int MAX_BATCH = 4_096;

  private final String topic;
  private final OutboxTables tables;
  private final Routes routes;
  private final Duration leaseDuration;
  private final LongAdder sent;
  private final LongAdder failures;

  private volatile OutboxTables.@Nullable Lease lease;
  private volatile Sender.@Nullable Session session;
  private volatile Deadline nextRenewal = Waits.passed();

  /** The maximum number of messages in the next batch. */
  private int batchLimit = MAX_BATCH;

  TopicRelay(
      String topic,
      OutboxTables tables,
      Routes routes,
      Duration leaseDuration,
      LongAdder sent,
      LongAdder failures) {
    this.topic = topic;
    this.tables = tables;
    this.routes = routes;
    this.leaseDuration = leaseDuration;
    this.sent = sent;
    this.failures = failures;
  }

  /** Runs a round and returns whether more work is likely. If it throws, call {@link #release}. */
  boolean round() {
    postponeRenewal();
    OutboxTables.Lease held = lease;
    Sender.Session open = session;
    if (held == null || open == null) {
      held = tables.acquire(topic, leaseDuration).orElse(null);
      if (held == null) {
        return false;
      }
      lease = held;
      open = routes.openSession(topic, held.writerId());
      session = open;
    }
    OutboxTables.Lease successor = held.withNewToken();
    List<Claimed> claimed = tables.claim(held, successor, batchLimit);
    lease = successor;
    if (claimed.isEmpty() && !tables.renew(successor)) {
      release(); // The lease is lost. The next round tries to acquire it again.
      return true;
    }
    List<Claimed> batch = claimed.stream().filter(message -> message.envelope() != null).toList();
    if (!batch.isEmpty()) {
      send(successor, open, batch);
    }
    return !claimed.isEmpty();
  }

  private void send(OutboxTables.Lease held, Sender.Session open, List<Claimed> batch) {
    List<Envelope> envelopes =
        batch.stream().map(message -> requireNonNull(message.envelope())).toList();
    int limit = batchLimit;
    batchLimit = Math.max(1, batch.size() / 2); // Applies if the send fails, for any reason.
    try {
      // The topic's size limit may have been higher or unknown when a message was written.
      envelopes.forEach(envelope -> routes.checkSize(topic, envelope.sizeBytes()));
      open.send(envelopes);
    } catch (InvalidMessageException e) {
      failures.increment();
      if (batch.size() == 1 && tables.reject(held, batch.get(0), Failures.describe(e))) {
        String id = envelopes.get(0).headers().get(Envelope.ID);
        LOG.error(
            "Message {} for {} is a dead letter; its key waits for retry or discard", id, topic, e);
      }
      release();
      return;
    }
    batchLimit = Math.min(MAX_BATCH, 2 * limit);
    sent.add(batch.size());
    tables.acknowledge(held, batch);
  }

  /** Renews the lease during a long round. Otherwise relays on a slow broker fence each other. */
  void keepLease() {
    OutboxTables.Lease held = lease;
    if (held != null && nextRenewal.hasPassed()) {
      postponeRenewal();
      tables.renew(held);
    }
  }

  private void postponeRenewal() {
    nextRenewal = Waits.after(leaseDuration.dividedBy(RENEWALS_PER_LEASE));
  }

  /** Closes the session, and allows another relay to take over immediately. Never throws. */
  void release() {
    OutboxTables.Lease held = lease;
    Sender.Session open = session;
    lease = null;
    session = null;
    try (open) {
      if (held != null) {
        tables.release(held);
      }
    } catch (RuntimeException e) {
      LOG.debug("Cannot release the lease of {}; it will expire", topic, e);
    }
  }
}
