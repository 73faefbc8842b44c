package io.ashlar.messaging.inbox;

import io.ashlar.messaging.Gap;
import io.ashlar.messaging.engine.Database;
import io.ashlar.messaging.engine.Loop;
import io.ashlar.messaging.engine.Waits;
import io.ashlar.resilience.Deadline;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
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
  private static final int MAX_RETRIED = 32;

  private final Group group;
  private final Duration retention;
  private final int maxBatch;
  private final Handling<?> handling;
  private final Intake intake;
  private final ParkedKeys parkedKeys;
  private final KnownIds knownIds;
  private final Gaps gaps;
  private final Loop loop;

  // Confined to the loop.
  private Deadline nextPurge = Waits.passed();
  private List<Gap> reported = List.of();

  private int nextLimit;

  /** The messages whose handler the current transaction has called. */
  private final List<ParkedKeys.First> called = new ArrayList<>();

  private @Nullable Throwable thrown;

  Repairs(Group group, InboxBuilder options, Handling<?> handling, Intake intake) {
    this.group = group;
    this.retention = options.retention;
    this.maxBatch = Math.min(options.maxBatch, MAX_RETRIED);
    this.nextLimit = maxBatch;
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
    boolean hasRetried = retryKey();
    boolean hasReleased = releaseEarly();
    if (nextPurge.hasPassed() && !knownIds.purge(retention)) {
      nextPurge = Waits.after(Collections.min(List.of(PURGE_INTERVAL, retention)));
    }
    return hasRetried || hasReleased ? 0 : POLL_INTERVAL.toNanos();
  }

  /** Retries the first message of a due key, and those behind it. Returns whether one was due. */
  private boolean retryKey() {
    int limit = nextLimit;
    nextLimit = maxBatch;
    called.clear();
    thrown = null;
    try {
      group
          .database()
          .transaction("retry a message of " + group, connection -> retry(connection, limit));
      handling.committed(called.size(), 0);
    } catch (Throwable e) {
      if (called.isEmpty() || loop.isStopped()) {
        throw e;
      }
      if (called.size() > 1) {
        nextLimit = thrown != null ? called.size() - 1 : 1; // Commits those before the culprit.
        return true;
      }
      ParkedKeys.First first = called.get(0);
      Handling.Failure failure =
          handling.judge(
              first.message(), first.attempts() + 1, Objects.requireNonNullElse(thrown, e));
      if (parkedKeys.recordFailure(first, failure)) {
        handling.failed(failure);
      }
    }
    return !called.isEmpty();
  }

  /** Several messages share the commit, or a busy key would never catch up and stay parked. */
  private boolean retry(Connection connection, int limit) throws Exception {
    Deadline end = Waits.after(Intake.MAX_TRANSACTION);
    ParkedKeys.First next = parkedKeys.lockDue(connection).orElse(null);
    while (next != null) {
      called.add(next);
      try {
        handling.call(Database.lend(connection), next.message(), next.attempts() + 1);
      } catch (Throwable e) {
        thrown = e;
        throw e;
      }
      parkedKeys.remove(connection, next);
      boolean goesOn = called.size() < limit && !end.hasPassed() && !loop.isStopped();
      next = goesOn ? parkedKeys.first(connection, next.message().keyHash).orElse(null) : null;
    }
    knownIds.addHandled(connection, called.stream().map(ParkedKeys.First::message).toList());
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
