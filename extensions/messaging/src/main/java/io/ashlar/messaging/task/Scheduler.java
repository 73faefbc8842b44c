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
 * Submits a task whenever one of the recurring schedules is due. Every instance of the application
 * runs a scheduler, and no leader is needed.
 *
 * <p>Redis keeps a watermark for each schedule: the due time of the last run that was submitted.
 * One script moves the watermark by compare-and-set and submits the task, so each run is submitted
 * once. The watermark only grows, so a clock that is set back repeats nothing.
 *
 * <p>During a rolling deployment, old and new instances can have different cron expressions for one
 * schedule. Only the expression that was registered last is active. Its instances renew it like a
 * lease. If they all stop, the other expression takes over from the time of their last renewal.
 */
final class Scheduler {
  private static final Logger LOG = LoggerFactory.getLogger(Scheduler.class);

  /** Bounds the effect of a jump of Redis's clock on a long wait. */
  private static final Duration MAX_PAUSE = Duration.ofSeconds(10);

  /** How long an expression stays active without a renewal. It survives two missed ones. */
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
    Deadline nextCheck = Waits.passed();

    /** Redis's time in microseconds when this instance first checked the schedule, or empty. */
    String registeredAt = "";

    /** The expression of another instance that fires instead of this one. */
    volatile @Nullable String supersededBy;

    /** The watermark as it was last read. It restores the one in Redis if Redis loses its data. */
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
      if (entry.nextCheck.hasPassed()) {
        try {
          entry.nextCheck = Waits.after(submitIfDue(named.getKey(), entry));
        } catch (RuntimeException e) {
          failure = e; // One schedule's failure must not stop the others.
        }
      }
      pause = Math.min(pause, entry.nextCheck.leftNanos());
    }
    if (failure != null) {
      throw failure;
    }
    return pause;
  }

  /** Submits a run if one is due, and returns the time until the next check. */
  private Duration submitIfDue(String name, Entry entry) {
    String expression = entry.schedule.toString();
    Instant known = entry.watermark;
    Object fallbackWatermark = known == null ? "" : known.toEpochMilli();
    QueueScript.Reply reply =
        script.run(
            "watermark",
            List.of(name, expression, fallbackWatermark, entry.registeredAt, EXPIRY.toMillis()));
    Instant now = Instant.ofEpochMilli(reply.number());
    Instant watermark = Instant.ofEpochMilli(reply.number());
    entry.registeredAt = reply.string();
    String active = reply.string();
    entry.watermark = watermark;

    if (!active.equals(expression)) {
      if (!active.equals(entry.supersededBy)) {
        LOG.warn(
            "schedule {}: {} is superseded by {} of another instance", name, expression, active);
      }
      entry.supersededBy = active;
      return pauseUntil(entry.schedule.next(now), now);
    }
    entry.supersededBy = null;
    Instant due = entry.schedule.due(watermark, now).orElse(null);
    if (due == null) {
      return pauseUntil(entry.schedule.next(watermark), now);
    }
    String id = name + "@" + due;
    List<Object> arguments =
        new ArrayList<>(
            List.of(
                name,
                expression,
                watermark.toEpochMilli(),
                due.toEpochMilli(),
                entry.schedule.mayOverlap()));
    arguments.addAll(
        submitter.arguments(id, entry.payload, entry.options.withId(id).withTime(due)));
    boolean isPreviousRunUnfinished = script.run("fire", arguments).hasNext();
    if (isPreviousRunUnfinished) {
      return Collections.min(List.of(pollInterval, MAX_PAUSE));
    }
    onFired.run();
    return Duration.ZERO;
  }

  private static Duration pauseUntil(Optional<Instant> next, Instant now) {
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
