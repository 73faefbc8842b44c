package io.ashlar.messaging.task;

import io.ashlar.messaging.engine.Failures;
import io.ashlar.messaging.engine.Loop;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.concurrent.Waits;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Enqueues the times of schedules. Every instance has one, and no leader is needed.
 *
 * <p>Redis keeps a watermark for each schedule: the last time that was enqueued. One script moves
 * it by compare-and-set and enqueues the task, so each time is enqueued once. The watermark only
 * grows, so a clock that is set back repeats nothing.
 *
 * <p>While releases overlap, instances can have different expressions for one schedule. Only the
 * one that was registered last fires. Its instances renew it like a lease, so if they all stop, the
 * remaining expression takes over from their last renewal.
 */
final class Scheduler {
  private static final Logger LOG = LoggerFactory.getLogger(Scheduler.class);

  /** Bounds the effect of a jump of Redis's clock on a long wait. */
  private static final Duration MAX_PAUSE = Duration.ofSeconds(10);

  /** How long an expression stays valid without a renewal. */
  private static final Duration EXPIRY = MAX_PAUSE.multipliedBy(3);

  private final QueueScript script;
  private final Submitter submitter;
  private final Duration pollInterval;
  private final Runnable onFired;
  private final Loop loop;
  private final Map<String, Entry> entries = new ConcurrentHashMap<>();

  /** A schedule of this instance. Its mutable fields are written by the loop. */
  private static final class Entry {
    final Schedule schedule;
    final byte[] payload;
    final TaskOptions options;
    Deadline nextLook = Waits.passed();

    /** Redis's time at the first look; empty before it. */
    String registered = "";

    /** The expression of another instance that fires instead of this one. */
    volatile @Nullable String supersededBy;

    /** Replaces the watermark if Redis has none, also after it has lost its data. */
    volatile @Nullable Instant watermark;

    Entry(Schedule schedule, byte[] payload, TaskOptions options) {
      this.schedule = schedule;
      this.payload = payload;
      this.options = options;
    }
  }

  Scheduler(
      String queue,
      QueueScript script,
      Submitter submitter,
      Duration pollInterval,
      Runnable onFired) {
    this.pollInterval = pollInterval;
    this.script = script;
    this.submitter = submitter;
    this.onFired = onFired;
    loop = new Loop("scheduler of " + queue, this::run);
  }

  Loop loop() {
    return loop;
  }

  void add(String name, Schedule schedule, byte[] payload, TaskOptions options) {
    entries.put(name, new Entry(schedule, payload, options));
    loop.wake();
  }

  private long run() {
    long pause = Long.MAX_VALUE;
    RuntimeException failure = null;
    for (Map.Entry<String, Entry> named : entries.entrySet()) {
      Entry entry = named.getValue();
      if (entry.nextLook.hasPassed()) {
        try {
          entry.nextLook = Waits.after(advance(named.getKey(), entry));
        } catch (RuntimeException e) {
          failure = e; // A function that throws must not stop the other schedules.
        }
      }
      pause = Math.min(pause, entry.nextLook.leftNanos());
    }
    if (failure != null) {
      throw failure;
    }
    return pause;
  }

  /** Enqueues a time if one is due, and returns when to look again. */
  private Duration advance(String name, Entry entry) {
    String expression = entry.schedule.toString();
    Instant known = entry.watermark;
    Object initial = known == null ? "" : known.toEpochMilli();
    QueueScript.Reply reply =
        script.run(
            "watermark", List.of(name, expression, initial, entry.registered, EXPIRY.toMillis()));
    Instant now = Instant.ofEpochMilli(reply.number());
    Instant last = Instant.ofEpochMilli(reply.number());
    entry.registered = reply.string();
    String valid = reply.string();
    entry.watermark = last;

    if (!valid.equals(expression)) {
      if (!valid.equals(entry.supersededBy)) {
        LOG.warn(
            "schedule {}: {} is superseded by {} of another instance", name, expression, valid);
      }
      entry.supersededBy = valid;
      return pause(entry.schedule.next(now), now);
    }
    entry.supersededBy = null;
    Instant due = entry.schedule.due(last, now).orElse(null);
    if (due == null) {
      return pause(entry.schedule.next(last), now);
    }
    String id = name + "@" + due;
    List<Object> arguments =
        new ArrayList<>(
            List.of(
                name,
                expression,
                last.toEpochMilli(),
                due.toEpochMilli(),
                entry.schedule.mayOverlap()));
    arguments.addAll(
        submitter.arguments(id, entry.payload, entry.options.withId(id).withTime(due)));
    if (script.run("fire", arguments).hasNext()) {
      return Collections.min(List.of(pollInterval, MAX_PAUSE)); // The previous run is unfinished.
    }
    onFired.run();
    return Duration.ZERO;
  }

  private static Duration pause(Optional<Instant> next, Instant now) {
    Duration wait = next.map(time -> Duration.between(now, time)).orElse(MAX_PAUSE);
    return Collections.min(List.of(wait, MAX_PAUSE));
  }

  String describe() {
    StringJoiner lines = new StringJoiner("\n").add(loop.failureLog().toString());
    new TreeMap<>(entries)
        .forEach((name, entry) ->
            lines.add(
                "schedule "
                    + name
                    + ", "
                    + entry.schedule
                    + Failures.orUnknown("", () -> describe(entry))));
    return lines.toString();
  }

  private static String describe(Entry entry) {
    String other = entry.supersededBy;
    if (other != null) {
      return "is superseded by " + other + " of another instance";
    }
    return "is next due at "
        + Optional.ofNullable(entry.watermark)
            .flatMap(entry.schedule::next)
            .map(Instant::toString)
            .orElse("no known time");
  }
}
