package io.ashlar.raft;

import io.ashlar.raft.engine.NodeRuntime;
import io.ashlar.raft.wire.MemberReport;
import io.ashlar.resilience.meter.MeterSet;
import io.ashlar.storage.log.Timing;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * Publishes a member's state as Micrometer meters.
 *
 * <pre>{@code
 * new RaftMetrics(node).bindTo(registry);
 * }</pre>
 *
 * <table>
 *   <caption>Meters; the names begin with {@code ashlar.raft.}</caption>
 *   <tr><th>name</th><th>what it is</th></tr>
 *   <tr><td>{@code leader}</td><td>1 if this member leads, otherwise 0</td></tr>
 *   <tr><td>{@code leader.known}</td><td>1 if this member knows a leader, otherwise 0. Alert on
 *   it</td></tr>
 *   <tr><td>{@code members.reached}</td><td>members that this one can send to, including
 *   itself</td></tr>
 *   <tr><td>{@code voter}</td><td>1 if this member votes; 0 while it joins or recovers</td></tr>
 *   <tr><td>{@code failed}</td><td>1 if this member has stopped after a failure</td></tr>
 *   <tr><td>{@code follower.lag}</td><td>with the tag {@code member}: the entries that it lacks;
 *   0 unless this member leads</td></tr>
 *   <tr><td>{@code term}</td><td>the newest term</td></tr>
 *   <tr><td>{@code index}</td><td>with the tag {@code of}: the {@code last}, {@code committed} and
 *   {@code applied} entry</td></tr>
 *   <tr><td>{@code candidacies}</td><td>elections in which this member was a candidate</td></tr>
 *   <tr><td>{@code commands}</td><td>commands that the state machine has applied</td></tr>
 *   <tr><td>{@code fsync.duration}, {@code commit.duration}, {@code apply.duration}</td><td>the
 *   count and total time of {@linkplain RaftStats fsyncs, commits and commands}</td></tr>
 *   <tr><td>{@code snapshots}</td><td>with the tag {@code outcome}: snapshots of this member that
 *   ended in {@code success} or {@code failure}. Alert on failures</td></tr>
 *   <tr><td>{@code download.remaining}</td><td>bytes of a snapshot that this member has still to
 *   receive</td></tr>
 *   <tr><td>{@code download.restarts}</td><td>downloads that this member had to start again. Alert on
 *   it</td></tr>
 *   <tr><td>{@code catchups.abandoned}</td><td>times that this leader has stopped keeping its log for
 *   a member that is down or too slow, or has waited 30 seconds in vain for a future voter to get
 *   closer. Alert on it</td></tr>
 * </table>
 *
 * <p>All meters have the tags {@code name}, the member, and {@code cluster}. They are removed when
 * the member is closed. Needs {@code io.micrometer:micrometer-core}, which is an optional
 * dependency.
 */
public final class RaftMetrics implements MeterBinder {
  private static final String PREFIX = "ashlar.raft.";

  private final RaftNode node;

  /**
   * Creates the meters of a member.
   *
   * @param node the member
   */
  public RaftMetrics(RaftNode node) {
    this.node = Objects.requireNonNull(node, "node");
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    NodeRuntime runtime = node.runtime();
    Tags tags = Tags.of("name", node.name(), "cluster", runtime.settings().cluster().name());
    MeterSet meters = new MeterSet(registry);
    gauge(meters, "leader", tags, n -> n.status().isLeader() ? 1 : 0);
    gauge(meters, "leader.known", tags, n -> n.status().leader().isPresent() ? 1 : 0);
    gauge(meters, "members.reached", tags, NodeRuntime::membersReached);
    gauge(meters, "voter", tags, n -> n.status().isVoter() ? 1 : 0);
    gauge(meters, "failed", tags, n -> n.failure() == null ? 0 : 1);
    gauge(meters, "term", tags, n -> n.status().term());
    gauge(meters, "index", tags.and("of", "last"), n -> n.status().lastIndex());
    gauge(meters, "index", tags.and("of", "committed"), n -> n.status().commitIndex());
    gauge(meters, "index", tags.and("of", "applied"), n -> n.status().appliedIndex());
    counter(
        meters,
        "candidacies",
        tags,
        "Elections in which this member was a candidate",
        NodeRuntime::candidacies);
    counter(
        meters,
        "commands",
        tags,
        "Commands that the state machine has applied",
        NodeRuntime::commandsApplied);
    timer(meters, "fsync.duration", tags, "Fsyncs of the log", RaftStats::fsyncTiming);
    timer(
        meters,
        "commit.duration",
        tags,
        "Proposals, from their append to their commit",
        RaftStats::commitTiming);
    timer(meters, "apply.duration", tags, "Commands in the state machine", RaftStats::applyTiming);
    bindSnapshots(meters, tags);

    Map<String, Meter> lags = new ConcurrentHashMap<>();
    runtime.onMembers(names -> {
      if (meters.isReplaced()) {
        return;
      }
      lags.entrySet()
          .removeIf(lag -> !names.contains(lag.getKey()) && remove(meters, lag.getValue()));
      for (String name : names) {
        lags.computeIfAbsent(
            name,
            member ->
                gauge(meters, "follower.lag", tags.and("member", member), n -> lag(n, member)));
      }
    });
    runtime.onClose(meters::remove);
  }

  private void bindSnapshots(MeterSet meters, Tags tags) {
    String snapshots = "Snapshots that this member has begun and ended";
    counter(
        meters,
        "snapshots",
        tags.and("outcome", "success"),
        snapshots,
        n -> n.snapshotCounters().made());
    counter(
        meters,
        "snapshots",
        tags.and("outcome", "failure"),
        snapshots,
        n -> n.snapshotCounters().failed());
    counter(
        meters,
        "download.restarts",
        tags,
        "Downloads of a snapshot that this member had to start again",
        n -> n.snapshotCounters().restartedDownloads());
    counter(
        meters,
        "catchups.abandoned",
        tags,
        "Times that this leader has found that a member does not catch up",
        n -> n.snapshotCounters().abandonedCatchUps());
    String remaining = PREFIX + "download.remaining";
    meters.add(
        remaining,
        tags,
        Gauge.builder(remaining, node.runtime(), n -> n.snapshotCounters().remainingDownloadBytes())
                .tags(tags)
                .baseUnit("bytes")
            ::register);
  }

  private void counter(
      MeterSet meters,
      String name,
      Tags tags,
      String description,
      ToDoubleFunction<NodeRuntime> value) {
    meters.add(
        PREFIX + name,
        tags,
        FunctionCounter.builder(PREFIX + name, node.runtime(), value)
                .tags(tags)
                .description(description)
            ::register);
  }

  private void timer(
      MeterSet meters,
      String name,
      Tags tags,
      String description,
      Function<RaftStats, Timing> timing) {
    meters.add(
        PREFIX + name,
        tags,
        FunctionTimer.builder(
                    PREFIX + name,
                    node.runtime(),
                    n -> timing.apply(n.stats()).count(),
                    n -> timing.apply(n.stats()).totalNanos(),
                    TimeUnit.NANOSECONDS)
                .tags(tags)
                .description(description)
            ::register);
  }

  private static boolean remove(MeterSet meters, Meter meter) {
    meters.remove(meter);
    return true;
  }

  private static double lag(NodeRuntime runtime, String name) {
    return runtime.members().stream()
        .filter(report -> report.member().name().equals(name))
        .mapToLong(MemberReport::lag)
        .max()
        .orElse(0);
  }

  private @Nullable Meter gauge(
      MeterSet meters, String name, Tags tags, ToDoubleFunction<NodeRuntime> value) {
    return meters.add(
        PREFIX + name,
        tags,
        Gauge.builder(PREFIX + name, node.runtime(), value).tags(tags)::register);
  }
}
