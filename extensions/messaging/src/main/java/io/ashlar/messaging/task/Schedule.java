package io.ashlar.messaging.task;

import static java.util.Objects.requireNonNull;

import io.ashlar.messaging.engine.Checks;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The times at which a recurring task is due. Immutable. */
public final class Schedule {
  private final String description;
  private final Function<Instant, @Nullable Instant> next;
  private final boolean mayOverlap;

  private Schedule(
      String description, Function<Instant, @Nullable Instant> next, boolean mayOverlap) {
    this.description = Checks.id("description", description);
    this.next = requireNonNull(next, "next");
    this.mayOverlap = mayOverlap;
  }

  /**
   * {@return a schedule whose times come from a function} Spring's {@code CronExpression} or
   * cron-utils can supply it.
   *
   * @param description such as the cron expression and its time zone. Instances compare it to
   *     notice that a release has changed the schedule, so it must change with the function
   * @param next returns the first time after its argument, or null if there is none. It must be
   *     thread-safe, and depend only on its argument. Times are rounded up to milliseconds
   */
  public static Schedule of(String description, Function<Instant, @Nullable Instant> next) {
    return new Schedule(description, next, false);
  }

  /**
   * Lets a run start even if the previous one is unfinished. By default the new run waits, and if
   * several runs become due meanwhile, only the latest one is submitted.
   *
   * @return a copy that allows overlapping runs
   */
  public Schedule withOverlap() {
    return new Schedule(description, next, true);
  }

  Optional<Instant> next(Instant after) {
    Instant time = next.apply(after);
    if (time != null && !time.isAfter(after)) {
      throw new IllegalStateException(this + " has returned " + time + ", must be after " + after);
    }
    return Optional.ofNullable(time)
        .map(exact -> exact.minusNanos(1).truncatedTo(ChronoUnit.MILLIS).plusMillis(1));
  }

  /** Returns the latest due time after {@code last} and up to {@code now}. */
  Optional<Instant> due(Instant last, Instant now) {
    Optional<Instant> due = next(last).filter(time -> !time.isAfter(now));
    if (due.isEmpty()) {
      return due;
    }
    // Bisects, because millions of runs can have been missed during an outage. The result is at
    // least latest and at most upperBound.
    Instant latest = due.get();
    Instant upperBound = now;
    while (latest.isBefore(upperBound)) {
      Instant middle = latest.plusMillis(Duration.between(latest, upperBound).toMillis() / 2);
      Instant later = next(middle).filter(time -> !time.isAfter(now)).orElse(null);
      if (later == null) {
        upperBound = middle;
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
    return "Schedule[" + description + "]";
  }
}
