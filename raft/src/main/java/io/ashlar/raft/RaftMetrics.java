package io.ashlar.raft;

import io.ashlar.raft.engine.NodeRuntime;
import io.ashlar.raft.wire.MemberReport;
import io.ashlar.resilience.meter.MeterSet;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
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
    meters.add(
        PREFIX + "candidacies",
        tags,
        FunctionCounter.builder(PREFIX + "candidacies", runtime, NodeRuntime::candidacies)
                .tags(tags)
                .description("Elections in which this member was a candidate")
            ::register);
    meters.add(
        PREFIX + "commands",
        tags,
        FunctionCounter.builder(PREFIX + "commands", runtime, NodeRuntime::commandsApplied)
                .tags(tags)
                .description("Commands that the state machine has applied")
            ::register);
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
