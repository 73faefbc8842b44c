package io.ashlar.messaging.outbox;

import io.ashlar.messaging.Envelope;
import io.ashlar.messaging.InvalidMessageException;
import io.ashlar.messaging.Sender;
import io.ashlar.messaging.engine.Failures;
import io.ashlar.messaging.format.Buckets;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.concurrent.FailureLog;
import io.ashlar.resilience.concurrent.Waits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends one topic of the outbox.
 *
 * <ol>
 *   <li>Acquire the topic's lease in the database.
 *   <li>Open a session at the broker, which fences the sessions of all earlier lease holders.
 *   <li>Claim the oldest unsent batch of each bucket. This fails if the lease is lost.
 *   <li>Send the batches and wait for the broker, without holding a database connection.
 *   <li>Mark the batches as sent, and continue with step 3.
 * </ol>
 *
 * <p>A batch is always claimed after its session was opened. If the broker accepts the batch, no
 * other relay has opened a session since, so none has sent a later batch. A suspended relay can
 * therefore never append a stale message to a key, whatever the clocks say. After any failure the
 * relay starts again at step 1.
 *
 * <p>One thread at a time runs rounds. Another may call {@link #keepLease} and {@link #describe}.
 */
final class TopicRelay {
  private static final Logger LOG = LoggerFactory.getLogger(Relay.class);
  private static final int RENEWALS_PER_LEASE = 3;

  private final String topic;
  private final OutboxTables tables;
  private final Routes routes;
  private final Duration leaseDuration;
  private final LongAdder sent;
  private final LongAdder failures;
  private final Map<Integer, BlockedBucket> blocked = new ConcurrentHashMap<>();
  private volatile OutboxTables.@Nullable Lease lease;
  private volatile Sender.@Nullable Session session;
  private volatile Deadline nextRenewal = Waits.passed();

  /** Whether the broker has rejected a message whose bucket is not known yet. */
  private boolean isIsolating;

  private record BlockedBucket(FailureLog failureLog, Deadline retry) {}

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
    List<Batch> batches = new ArrayList<>(tables.claim(held, dueBuckets()));
    if (batches.isEmpty() && !tables.renew(held)) {
      release();
      return true;
    }
    batches.removeIf(this::blockIfTooLarge);
    // A rejection fails a whole send, so each suspect is sent alone, after the other batches.
    List<Batch> suspects = new ArrayList<>();
    List<Batch> others = new ArrayList<>();
    for (Batch batch : batches) {
      (isIsolating || blocked.containsKey(batch.bucket()) ? suspects : others).add(batch);
    }
    isIsolating = false;
    if (!others.isEmpty()) {
      send(held, open, others);
    }
    for (Batch suspect : suspects) {
      send(held, open, List.of(suspect));
    }
    return !batches.isEmpty();
  }

  /** Begins with a random bucket, so that none starves when the rounds are full. */
  private int[] dueBuckets() {
    int first = ThreadLocalRandom.current().nextInt(Buckets.COUNT);
    return IntStream.range(first, first + Buckets.COUNT)
        .map(i -> i % Buckets.COUNT)
        .filter(bucket -> {
          BlockedBucket state = blocked.get(bucket);
          return state == null || state.retry().hasPassed();
        })
        .toArray();
  }

  private void send(OutboxTables.Lease held, Sender.Session open, List<Batch> batches) {
    List<Envelope> envelopes =
        batches.stream().flatMap(batch -> batch.envelopes().stream()).toList();
    try {
      open.send(envelopes);
    } catch (InvalidMessageException e) {
      isIsolating = batches.size() > 1;
      if (!isIsolating) {
        block(batches.get(0), e);
      }
      throw e;
    }
    sent.add(envelopes.size());
    tables.acknowledge(held, batches);
    batches.forEach(batch -> blocked.remove(batch.bucket()));
  }

  /** The topic's size limit may have been higher or unknown when the message was written. */
  private boolean blockIfTooLarge(Batch batch) {
    try {
      batch.envelopes().forEach(envelope -> routes.checkSize(topic, envelope.sizeBytes()));
      return false;
    } catch (InvalidMessageException e) {
      failures.increment();
      block(batch, e);
      return true;
    }
  }

  private void block(Batch batch, InvalidMessageException rejection) {
    BlockedBucket before = blocked.get(batch.bucket());
    String job = "relay for topic " + topic + ", bucket " + batch.bucket() + ",";
    FailureLog failureLog =
        before != null ? before.failureLog() : new FailureLog(LOG, job, Failures::describe);
    failureLog.failed(rejection);
    blocked.put(batch.bucket(), new BlockedBucket(failureLog, Waits.after(leaseDuration)));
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

  List<String> describe() {
    return blocked.values().stream().map(bucket -> bucket.failureLog().toString()).toList();
  }
}
