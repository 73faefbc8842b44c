package io.ashlar.messaging.task;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The times of a recurring task: a cron expression in a time zone. Immutable.
 *
 * <p>An expression matches the same local times as in Spring's {@code CronExpression}. The rare
 * forms {@code W}, {@code L-n} and {@code #5} are rejected.
 *
 * <p>Clock changes follow the rule of Vixie cron. A local time that is skipped, such as 02:30 in
 * spring, runs when the clock jumps. A local time that occurs twice runs the first time. An
 * expression whose hour is {@code *} follows elapsed time instead, so it keeps its interval.
 */
public final class Cron {

  private final String expression;
  private final ZoneId zone;
  private final CronFields times;
  private final boolean mayOverlap;
  private final boolean isEveryHour;

  private Cron(String expression, ZoneId zone, boolean mayOverlap) {

    this.expression = requireNonNull(expression, "expression").strip();
    this.zone = requireNonNull(zone, "zone");

    this.mayOverlap = mayOverlap;
    try {
      times = CronFields.parse(this.expression);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "cron=\"" + expression + "\" is invalid: " + e.getMessage(), e);
    }
    isEveryHour = times.hours().cardinality() == 24;
  }

  /**
   * Parses a cron expression.
   *
   * @param expression five fields as in Unix, such as {@code 30 2 * * MON-FRI}, or six with leading
   *     seconds as in Spring
   * @param zone the time zone of the fields
   * @return the schedule
   * @throws IllegalArgumentException if the expression is invalid or matches no date
   */
  public static Cron of(String expression, ZoneId zone) {
    Cron cron = new Cron(expression, zone, false);
    if (cron.next(Instant.EPOCH).isEmpty()) {
      throw new IllegalArgumentException("cron=\"" + expression + "\" matches no date");
    }
    return cron;
  }

  /**
   * Lets a run start although the previous one is unfinished. By default it waits, and only the
   * latest of the times that pass meanwhile runs.
   *
   * @return a copy that allows overlapping runs
   */
  public Cron withOverlap() {
    return new Cron(expression, zone, true);
  }

  /**
   * Returns the first time after an instant.
   *
   * @param after exclusive
   * @return the time, or empty if there is none
   */
  public Optional<Instant> next(Instant after) {
    Instant cursor = after.truncatedTo(ChronoUnit.SECONDS);
    ZoneRules rules = zone.getRules();
    ZoneOffset offset = rules.getOffset(cursor);
    ZoneOffsetTransition change = rules.nextTransition(cursor);
    while (true) {
      // The search sees only fixed offsets. The clock changes between them are handled here.
      ZonedDateTime found = nextAt(offset, cursor);
      if (found == null) {
        return Optional.empty();
      }
      LocalDateTime local = found.toLocalDateTime();
      if (change == null || found.toInstant().isBefore(change.getInstant())) {
        if (isEveryHour || local.atZone(zone).getOffset().equals(offset)) {
          return Optional.of(found.toInstant());
        }
        cursor = found.toInstant(); // the second occurrence of a local time
      } else if (!isEveryHour && change.isGap() && local.isBefore(change.getDateTimeAfter())) {
        return Optional.of(change.getInstant());
      } else {
        cursor = change.getInstant().minusSeconds(1);
        offset = change.getOffsetAfter();
        change = rules.nextTransition(change.getInstant());
      }
    }
  }

  private @Nullable ZonedDateTime nextAt(ZoneOffset offset, Instant after) {
    return times
        .next(LocalDateTime.ofInstant(after, offset))
        .map(time -> time.atZone(offset))
        .orElse(null);
  }

  /** Returns the latest time after {@code last} and up to {@code now}. */
  Optional<Instant> due(Instant last, Instant now) {
    Optional<Instant> due = next(last).filter(time -> !time.isAfter(now));
    if (due.isEmpty()) {
      return due;
    }
    // Bisects, because an outage can span millions of times. None lies after "none" up to now.
    Instant latest = due.get();
    Instant none = now;
    while (Duration.between(latest, none).toSeconds() > 0) {
      Instant middle = latest.plusSeconds(Duration.between(latest, none).toSeconds() / 2);
      Instant later = next(middle).filter(time -> !time.isAfter(now)).orElse(null);
      if (later == null) {
        none = middle;
      } else {
        latest = later;
      }
    }
    return Optional.of(latest);
  }

  boolean mayOverlap() {
    return mayOverlap;
  }

  @Override
  public String toString() {
    return "Cron[" + expression + ", " + zone + "]";
  }
}
