package io.ashlar.messaging.inbox;

import io.ashlar.messaging.Gap;
import io.ashlar.messaging.engine.Database;
import io.ashlar.messaging.engine.Loop;
import io.ashlar.messaging.engine.Waits;
import io.ashlar.resilience.Deadline;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread that works on stored messages: it retries failed ones, releases those behind a closed
 * gap, and deletes old ids. Every instance of a group has one, whatever its partitions.
 */
final class Repairs implements Loop.Step {
  private static final Logger LOG = LoggerFactory.getLogger(Inbox.class);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
  private static final Duration PURGE_INTERVAL = Duration.ofMinutes(1);

  private final Group group;
  private final Duration retention;
  private final Handling<?> handling;
  private final Intake intake;
  private final ParkedKeys parkedKeys;
  private final KnownIds knownIds;
  private final Gaps gaps;
  private final Loop loop;

  // Confined to the loop.
  private Deadline nextPurge = Waits.passed();
  private List<Gap> reported = List.of();

  /** The message whose handler the current transaction has called. */
  private ParkedKeys.@Nullable First retried;

  private @Nullable Throwable thrown;

  Repairs(Group group, Duration retention, Handling<?> handling, Intake intake) {
    this.group = group;
    this.retention = retention;
    this.handling = handling;
    this.intake = intake;
    parkedKeys = new ParkedKeys(group);
    knownIds = new KnownIds(group);
    gaps = new Gaps(group);
    loop = new Loop("inbox " + group + " retries", this);
  }

  Loop loop() {
    return loop;
  }

  @Override
  public long run() {
    boolean hasRetried = retryOne();
    boolean hasReleased = releaseEarly();
    if (nextPurge.hasPassed() && !knownIds.purge(retention)) {
      nextPurge = Waits.after(Collections.min(List.of(PURGE_INTERVAL, retention)));
    }
    return hasRetried || hasReleased ? 0 : POLL_INTERVAL.toNanos();
  }

  /** Returns whether a retry was due. */
  private boolean retryOne() {
    retried = null;
    thrown = null;
    try {
      boolean wasDue = group.database().transaction("retry a message of " + group, this::retry);
      handling.committed(wasDue ? 1 : 0, 0);
      return wasDue;
    } catch (Throwable e) {
      ParkedKeys.First first = retried;
      if (first == null || loop.isStopped()) {
        throw e;
      }
      Handling.Failure failure =
          handling.judge(
              first.message(), first.attempts() + 1, Objects.requireNonNullElse(thrown, e));
      if (parkedKeys.recordFailure(first, failure)) {
        handling.failed(failure);
      }
      return true;
    }
  }

  private boolean retry(Connection connection) throws Exception {
    ParkedKeys.First first = parkedKeys.lockDue(connection).orElse(null);
    if (first == null) {
      return false;
    }
    retried = first;
    try {
      handling.call(Database.lend(connection), first.message(), first.attempts() + 1);
    } catch (Throwable e) {
      thrown = e;
      throw e;
    }
    parkedKeys.remove(connection, first);
    knownIds.addHandled(connection, List.of(first.message()));
    return true;
  }

  /** Returns whether a gap had closed. */
  private boolean releaseEarly() {
    List<Gaps.Head> heads = gaps.heads();
    List<Gap> open = Gaps.among(heads);
    open.stream()
        .filter(gap -> !reported.contains(gap))
        .forEach(gap -> LOG.warn("{}: {}", group, Gaps.describe(gap)));
    reported = open;

    List<Gaps.Head> ready = heads.stream().filter(Gaps.Head::isReady).toList();
    for (Gaps.Head head : ready) {
      intake.accept(new ArrayDeque<>(gaps.load(head.epoch())));
      gaps.forgetAccepted(head.epoch());
    }
    return !ready.isEmpty();
  }
}
