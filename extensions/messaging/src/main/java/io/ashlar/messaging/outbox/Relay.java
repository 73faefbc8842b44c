package io.ashlar.messaging.outbox;

import io.ashlar.messaging.engine.Failures;
import io.ashlar.messaging.engine.Loop;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.concurrent.FailureLog;
import io.ashlar.resilience.concurrent.Threads;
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
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves committed rows from the outbox to the broker. {@link TopicRelay} describes the protocol.
 *
 * <p>One thread polls for topics with work, and a few others run rounds, one at a time for each
 * topic. A topic that fails backs off, and the others continue. The relay polls instead of using
 * PostgreSQL's {@code NOTIFY}, which takes a global lock during each writer's commit.
 */
final class Relay {
  private static final Logger LOG = LoggerFactory.getLogger(Relay.class);
  private static final int SENDERS = 4;
  private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration PURGE_INTERVAL = Duration.ofMinutes(1);

  /** A session on Kafka has a thread and connections, which an unused topic should not keep. */
  private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(10);

  private final String name;
  private final OutboxTables tables;
  private final Routes routes;
  private final Duration lease;
  private final Duration retention;
  private final long pollNanos;
  private final long lingerNanos;
  private final Loop poller;
  private final List<Loop> senders = new ArrayList<>();
  private final Map<String, Topic> topics = new ConcurrentHashMap<>();
  private final Queue<Topic> waiting = new ConcurrentLinkedQueue<>();
  private final LongAdder sent = new LongAdder();
  private final LongAdder failures = new LongAdder();

  /** Whether rows are likely to appear soon. Set by any thread, cleared by the poller. */
  private volatile boolean isCommitExpected;

  private volatile boolean isStarted;

  // Confined to the poller.
  private long pauseNanos;
  private Deadline nextPurge = Waits.passed();

  /** The state of a topic. The poller sets {@code hasSender}; the sender clears it when done. */
  private final class Topic {
    final String name;
    final TopicRelay relay;
    final FailureLog failureLog;
    volatile boolean hasSender;
    volatile Deadline backoff = Waits.passed();
    volatile Deadline idleTimeout = Waits.after(IDLE_TIMEOUT);

    Topic(String name, String relayName) {
      this.name = name;
      this.relay = new TopicRelay(name, tables, routes, lease, sent, failures);
      this.failureLog = new FailureLog(LOG, relayName + " for topic " + name, Failures::describe);
    }
  }

  Relay(OutboxSettings settings, OutboxTables tables, Routes routes) {
    this.name = "relay of " + settings.name();
    this.tables = tables;
    this.routes = routes;
    lease = settings.lease();
    retention = settings.retention();
    pollNanos = settings.pollInterval().toNanos();
    lingerNanos = settings.linger().toNanos();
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
    if (!isCommitExpected) {
      isCommitExpected = true;
      poller.wake();
    }
  }

  private long poll() {
    poller.pause(lingerNanos); // Gives the writer time to commit, and lets batches form under load.
    pauseNanos = isCommitExpected ? 0 : Math.min(pollNanos, Math.max(lingerNanos, 2 * pauseNanos));
    isCommitExpected = false;
    List<String> withWork = new ArrayList<>(tables.topicsWithWork());
    Collections.shuffle(withWork);
    for (String found : withWork) {
      Topic topic = topics.computeIfAbsent(found, absent -> new Topic(found, name));
      topic.idleTimeout = Waits.after(IDLE_TIMEOUT);
      if (topic.hasSender) {
        topic.relay.keepLease();
      } else if (topic.backoff.hasPassed() && routes.has(found) && mayTakeSender(topic)) {
        topic.hasSender = true;
        waiting.add(topic);
        senders.forEach(Loop::wake);
      }
    }
    for (Topic topic : List.copyOf(topics.values())) {
      if (topic.idleTimeout.hasPassed() && !topic.hasSender) {
        topics.remove(topic.name);
        topic.relay.release();
      }
    }
    if (nextPurge.hasPassed() && !tables.purge(retention)) {
      nextPurge = Waits.after(Collections.min(List.of(PURGE_INTERVAL, retention)));
    }
    return pauseNanos;
  }

  /** Failing topics share one sender, because each of their attempts can block for seconds. */
  private boolean mayTakeSender(Topic topic) {
    return !topic.failureLog.isFailing()
        || topics.values().stream()
            .noneMatch(other -> other.hasSender && other.failureLog.isFailing());
  }

  private long sendWaiting() {
    Topic topic = waiting.poll();
    if (topic == null) {
      return Long.MAX_VALUE;
    }
    boolean hasProgressed = false;
    try {
      hasProgressed = topic.relay.round();
      if (hasProgressed) {
        topic.failureLog.succeeded();
      }
    } catch (Throwable e) {
      topic.relay.release();
      failures.increment();
      topic.backoff = Waits.after(Duration.ofNanos(Loop.backoffNanos(topic.failureLog.failed(e))));
    }
    topic.hasSender = false;
    if (hasProgressed) {
      expectCommit();
    }
    return 0;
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
      } else if (topic.hasSender) {
        lines.add("topic " + topic.name + " is being sent");
      }
    }
    return lines.toString();
  }

  void stop() {
    Loop.stop(Stream.concat(Stream.of(poller), senders.stream()).toList(), SHUTDOWN_TIMEOUT);
    // In a thread of its own, because a database that is down must not delay the shutdown.
    Thread releaser =
        Threads.daemon(
            "ashlar " + name + " shutdown",
            () -> topics.values().forEach(topic -> topic.relay.release()));
    releaser.start();
    try {
      releaser.join(RELEASE_TIMEOUT.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
