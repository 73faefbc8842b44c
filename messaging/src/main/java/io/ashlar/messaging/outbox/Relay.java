package io.ashlar.messaging.outbox;

import io.ashlar.messaging.Envelope;
import io.ashlar.messaging.InvalidMessageException;
import io.ashlar.messaging.engine.Failures;
import io.ashlar.messaging.engine.Loop;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.concurrent.FailureLog;
import io.ashlar.resilience.concurrent.Waits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves committed rows from the outbox to the broker.
 *
 * <h2>Why the relay numbers the messages</h2>
 *
 * A consumer that remembers every id pays an index entry for each message. It would rather remember
 * one number, but the obvious candidates fail. The broker's offset does not identify a message,
 * because a relay that died sends it again under a new offset. The row's serial number does not
 * arrive in order, because a transaction with a lower one can commit later, and it has holes where
 * transactions rolled back. So the numbers are assigned here, after the commit. They have no gaps,
 * which also lets a consumer prove that nothing is missing.
 *
 * <h2>A round</h2>
 *
 * <ol>
 *   <li>Claim: one transaction leases some buckets, moves their oldest rows into batches and
 *       numbers them. If a bucket still has an unacknowledged batch, it gets that one again
 *       instead.
 *   <li>Send the batches, and wait for the broker. No connection is held meanwhile.
 *   <li>Acknowledge: one transaction marks the batches as sent and ends the leases.
 * </ol>
 *
 * <p>The numbers are durable before step 2, so every copy of a message has the same number. The
 * lease therefore only avoids useless work. A relay that has lost it can do nothing but send
 * duplicates.
 *
 * <h2>Threads</h2>
 *
 * One thread polls for topics with work, and a few others run rounds, one at a time for each topic.
 * A topic that fails backs off, and the others continue. The relay polls instead of using
 * PostgreSQL's {@code NOTIFY}, which takes a global lock during each writer's commit.
 */
final class Relay {
  private static final Logger LOG = LoggerFactory.getLogger(Relay.class);
  private static final int SENDERS = 4;
  private static final Duration SHUTDOWN = Duration.ofSeconds(10);
  private static final Duration PURGE_INTERVAL = Duration.ofMinutes(1);

  /** Gives the writer time to commit, and lets batches form under load. */
  private static final long MIN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  private final String name;
  private final OutboxTables tables;
  private final Routes routes;
  private final Duration lease;
  private final Duration retention;
  private final long pollNanos;
  private final Loop poller;
  private final List<Loop> senders = new ArrayList<>();
  private final Map<String, Topic> topics = new ConcurrentHashMap<>();
  private final Queue<Topic> waiting = new ConcurrentLinkedQueue<>();
  private final LongAdder sent = new LongAdder();
  private final LongAdder failures = new LongAdder();

  /** Whether rows are likely to appear soon. Set by any thread, cleared by the poller. */
  private volatile boolean isBusy;

  private volatile boolean isStarted;

  // Confined to the poller.
  private long pauseNanos;
  private Deadline nextPurge = Waits.passed();

  /** The state of a topic. The poller sets {@code isTaken}, and the sender clears it. */
  private static final class Topic {
    final String name;
    final FailureLog failureLog;
    volatile boolean isTaken;
    volatile Deadline backoff = Waits.passed();

    /** Why a bucket cannot be sent, by bucket. */
    final Map<Integer, FailureLog> blocked = new ConcurrentHashMap<>();

    Topic(String name, String relay) {
      this.name = name;
      this.failureLog = new FailureLog(LOG, relay + " for topic " + name, Failures::describe);
    }
  }

  Relay(OutboxBuilder options, OutboxTables tables, Routes routes) {
    this.name = "relay of " + options.name;
    this.tables = tables;
    this.routes = routes;
    lease = options.lease;
    retention = options.retention;
    pollNanos = options.pollInterval.toNanos();
    poller = new Loop(name, this::poll);
    for (int i = 0; i < SENDERS; i++) {
      senders.add(new Loop(name + " " + i, this::sendWaiting));
    }
  }

  void start() {
    isStarted = true;
    poller.start();
    senders.forEach(Loop::start);
  }

  /** Makes the poller look again soon, and then at growing intervals. */
  void expectCommit() {
    if (!isBusy) {
      isBusy = true;
      poller.wake();
    }
  }

  private long poll() {
    poller.pause(MIN_PAUSE_NANOS);
    pauseNanos = isBusy ? 0 : Math.min(pollNanos, Math.max(MIN_PAUSE_NANOS, 2 * pauseNanos));
    isBusy = false;
    for (String found : tables.topicsWithWork()) {
      Topic topic = topics.computeIfAbsent(found, absent -> new Topic(found, name));
      if (!topic.isTaken && topic.backoff.hasPassed() && routes.has(found)) {
        topic.isTaken = true;
        waiting.add(topic);
        senders.forEach(Loop::wake);
      }
    }
    if (nextPurge.hasPassed() && !tables.purge(retention)) {
      nextPurge = Waits.after(Collections.min(List.of(PURGE_INTERVAL, retention)));
    }
    return pauseNanos;
  }

  private long sendWaiting() {
    Topic topic = waiting.poll();
    if (topic == null) {
      return Long.MAX_VALUE;
    }
    boolean hasSent = false;
    try {
      hasSent = round(topic);
    } catch (Throwable e) {
      failures.increment();
      topic.backoff = Waits.after(Duration.ofNanos(Loop.backoffNanos(topic.failureLog.failed(e))));
    }
    topic.isTaken = false;
    if (hasSent) {
      expectCommit();
    }
    return 0;
  }

  /** Returns whether anything was sent. */
  private boolean round(Topic topic) {
    List<Batch> batches = new ArrayList<>(tables.claim(topic.name, lease));
    batches.removeIf(batch -> isBlocked(topic, batch));
    if (batches.isEmpty()) {
      return false;
    }
    List<Envelope> envelopes = batches.stream().flatMap(b -> b.envelopes().stream()).toList();
    routes.require(topic.name).send(topic.name, envelopes);
    sent.add(envelopes.size());
    tables.acknowledge(batches);
    topic.failureLog.succeeded();
    return true;
  }

  /**
   * Returns whether a batch has a message that the broker does not take, because its limit was
   * lowered or unknown when the message was written. Only this bucket waits for the operator.
   */
  private boolean isBlocked(Topic topic, Batch batch) {
    int bucket = batch.first().bucket();
    try {
      batch.envelopes().forEach(envelope -> routes.checkSize(topic.name, envelope.sizeBytes()));
      topic.blocked.remove(bucket);
      return false;
    } catch (InvalidMessageException e) {
      failures.increment();
      String job = name + " for topic " + topic.name + ", bucket " + bucket + ",";
      topic
          .blocked
          .computeIfAbsent(bucket, absent -> new FailureLog(LOG, job, Failures::describe))
          .failed(e);
      return true;
    }
  }

  OutboxStats stats() {
    return new OutboxStats(sent.sum(), failures.sum());
  }

  String describe() {
    if (!isStarted) {
      return "this instance has no relay";
    }
    StringJoiner lines = new StringJoiner("\n").add(poller.failureLog().toString());
    for (Topic topic : new TreeMap<>(topics).values()) {
      if (!routes.has(topic.name)) {
        lines.add("topic " + topic.name + " has no route in this instance");
      } else if (topic.failureLog.isFailing()) {
        lines.add(topic.failureLog.toString());
      } else if (topic.isTaken) {
        lines.add("topic " + topic.name + " is being sent");
      }
      topic.blocked.values().forEach(failureLog -> lines.add(failureLog.toString()));
    }
    return lines.toString();
  }

  void stop() {
    Loop.stop(Stream.concat(Stream.of(poller), senders.stream()).toList(), SHUTDOWN);
  }
}
