package io.ashlar.messaging.inbox;

import io.ashlar.messaging.Gap;
import io.ashlar.messaging.engine.Loop;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.concurrent.Waits;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The thread that reports gaps, releases the messages behind closed ones, and deletes old ids. */
final class Repairs implements Loop.Step {
  private static final Logger LOG = LoggerFactory.getLogger(Inbox.class);
  private static final Duration PURGE_INTERVAL = Duration.ofMinutes(1);

  private final Group group;
  private final Duration retention;
  private final Duration pollInterval;
  private final Intake intake;
  private final KnownIds knownIds;
  private final Gaps gaps;
  private final Loop loop;

  // Confined to the loop.
  private Deadline nextPurge = Waits.passed();
  private List<Gap> reported = List.of();

  Repairs(Group group, Duration retention, Duration pollInterval, Intake intake) {
    this.group = group;
    this.retention = retention;
    this.pollInterval = pollInterval;
    this.intake = intake;
    knownIds = new KnownIds(group);
    gaps = new Gaps(group);
    loop = new Loop("inbox " + group + " gaps", this);
  }

  Loop loop() {
    return loop;
  }

  @Override
  public long run() {
    boolean hasReleased = releaseEarly();
    if (nextPurge.hasPassed() && !knownIds.purge(retention)) {
      nextPurge = Waits.after(Collections.min(List.of(PURGE_INTERVAL, retention)));
    }
    return hasReleased ? 0 : pollInterval.toNanos();
  }

  /** Returns whether a gap had closed. */
  private boolean releaseEarly() {
    List<Gaps.Head> heads = gaps.heads();
    List<Gap> open = Gaps.among(heads);
    open.stream()
        .filter(gap -> !reported.contains(gap))
        .forEach(gap ->
            LOG.atWarn().addKeyValue("name", group).log("{}: {}", group, Gaps.describe(gap)));
    reported = open;

    List<Gaps.Head> ready = heads.stream().filter(Gaps.Head::isReady).toList();
    for (Gaps.Head head : ready) {
      intake.accept(new ArrayDeque<>(gaps.load(head.epoch())));
      gaps.forgetAccepted(head.epoch());
    }
    return !ready.isEmpty();
  }
}
