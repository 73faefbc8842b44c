package io.ashlar.raft.engine;

import io.ashlar.raft.protocol.Member;
import io.ashlar.raft.wire.MemberReport;
import io.ashlar.raft.wire.SnapshotFetch;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns about learners that await promotion to voter but make no progress, because the group may
 * tolerate one failure fewer in the meantime. A learner makes progress when its lag reaches a new
 * minimum, or when its snapshot download advances.
 *
 * <p>Confined to the event loop.
 */
final class LearnerMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(LearnerMonitor.class);

  /** Long enough for a learner to restart or to restore a snapshot. */
  private static final Duration MAX_STALL = Duration.ofSeconds(30);

  private final String label;
  private final LongSupplier ticker;
  private final SnapshotCounters counters;

  /**
   * The learners by name rather than by id, so that a member that repeatedly loses its disk, and
   * gets a new id each time, is reported too.
   */
  private final Map<String, Learner> learners = new HashMap<>();

  private static final class Learner {
    long minLag = Long.MAX_VALUE;
    long lastProgressNanos;
    @Nullable SnapshotFetch lastFetch;
  }

  LearnerMonitor(String label, LongSupplier ticker, SnapshotCounters counters) {
    this.label = label;
    this.ticker = ticker;
    this.counters = counters;
  }

  /** Records that a member has requested a piece of a snapshot. */
  void onFetch(String name, SnapshotFetch fetch) {
    Learner learner = learners.get(name);
    if (learner != null && !fetch.equals(learner.lastFetch)) {
      learner.lastFetch = fetch;
      learner.minLag = Long.MAX_VALUE; // The lag grows during a download, so measure it afresh.
    }
  }

  /** Reports the stalled learners. Called at regular intervals while this member leads. */
  void check(List<MemberReport> members) {
    List<MemberReport> waiting =
        members.stream()
            .filter(report -> report.member().status() == Member.Status.STAGING)
            .toList();
    learners.keySet().retainAll(waiting.stream().map(report -> report.member().name()).toList());
    waiting.forEach(this::checkLearner);
  }

  /** Forgets all learners, because only a leader knows their lag. */
  void reset() {
    learners.clear();
  }

  private void checkLearner(MemberReport report) {
    Learner learner = learners.computeIfAbsent(report.member().name(), name -> new Learner());
    long now = ticker.getAsLong();
    if (report.lag() >= learner.minLag) {
      if (now - learner.lastProgressNanos < MAX_STALL.toNanos()) {
        return;
      }
      warn(report);
    }
    learner.minLag = report.lag();
    learner.lastProgressNanos = now;
  }

  private void warn(MemberReport report) {
    counters.abandonedCatchUps.increment();
    String advice =
        report.isConnected()
            ? "It lacks "
                + report.lag()
                + " entries, and must be less than an election timeout behind. Check its link, disk and state machine, or reduce the writes"
            : "It is not connected. Start it, or remove it";
    LOG.warn(
        "{}: {} is waiting for its vote, and has come no closer to catching up for {} seconds. {}",
        label,
        report.member().name(),
        MAX_STALL.toSeconds(),
        advice);
  }
}
