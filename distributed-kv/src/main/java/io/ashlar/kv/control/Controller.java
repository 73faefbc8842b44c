package io.ashlar.kv.control;

import io.ashlar.kv.BucketStorage;
import io.ashlar.kv.KvException;
import io.ashlar.kv.link.Links;
import io.ashlar.kv.link.Neighbor;
import io.ashlar.kv.protocol.Heartbeat;
import io.ashlar.kv.protocol.Progress;
import io.ashlar.kv.topology.BucketDefinition;
import io.ashlar.kv.topology.Member;
import io.ashlar.kv.topology.Request;
import io.ashlar.kv.topology.Topology;
import io.ashlar.kv.topology.TopologyBuilder;
import io.ashlar.raft.ProposalResult;
import io.ashlar.raft.RaftNode;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes the topology while this node leads the metadata group. It derives each step from the
 * topology and the heartbeats, so the next leader continues without a handover. Confined to the
 * event loop.
 */
public final class Controller {
  private static final Logger LOG = LoggerFactory.getLogger(Controller.class);

  /**
   * How long all members of a cluster in memory must be connected without a leader, before they
   * replace the group.
   */
  private static final long LEADER_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(4);

  /** The node around a controller. */
  public interface Environment {
    Topology topology();

    /** Returns the first topology of a new cluster. */
    TopologyBuilder bootstrap();

    void adopt(Topology topology);

    /** Returns the random id of this run of the node. */
    long run();

    /** Returns whether the node has stopped taking part in its cluster. */
    boolean isFenced();

    /** Runs a task as a turn of the event loop. */
    void execute(Runnable task);
  }

  private record Caller(Neighbor peer, long call) {}

  private final Set<String> configured;
  private final Links links;
  private final MetadataGroup group;
  private final Environment environment;
  private final VoterSelector voters;
  private final Map<Caller, Request> requests = new LinkedHashMap<>();

  private boolean isProposing;

  /** The time since which the conditions for an automatic recovery have held without a break. */
  private long recoveryWaitStartNanos;

  private long leaderTimeoutNanos = LEADER_TIMEOUT_NANOS;

  public Controller(
      Set<String> configured, Links links, MetadataGroup group, Environment environment, long now) {
    this.configured = configured;
    this.links = links;
    this.group = group;
    this.environment = environment;
    this.voters = new VoterSelector(links);
    this.recoveryWaitStartNanos = now;
  }

  /** Queues a request. Its sender repeats it if this node does not lead. */
  public void onRequest(Neighbor from, long call, Request request) {
    if (request instanceof Request.Recover recover) {
      MetadataRequests.respond(links, from, call, recover(recover));
    } else if (request instanceof Request.Refresh) {
      refresh(from, call);
    } else {
      requests.put(new Caller(from, call), request);
      step();
    }
  }

  /**
   * Responds after a linearizable read, because this node may have lost its leadership unnoticed.
   * By then it has adopted the latest topology, and has sent it to the caller.
   */
  private void refresh(Neighbor from, long call) {
    RaftNode member = leadingMember();
    if (member != null) {
      Runnable respond = () -> MetadataRequests.respond(links, from, call, null);
      CompletableFuture<?> _ =
          member.readAsync(() -> true).thenRun(() -> environment.execute(respond));
    }
  }

  /** Replaces the group at an operator's request. Returns why that is not possible, or null. */
  private @Nullable String recover(Request.Recover request) {
    Topology topology = environment.topology();
    if (topology.generation() > request.generation()) {
      return null;
    } else if (hasLeader()) {
      return "the metadata group has a leader, so there is nothing to recover";
    } else if (!topology.exists() || !haveAllAdopted(topology)) {
      return "recovery needs all of %s to be connected. If a node cannot return, start an empty one under its name"
          .formatted(topology.members().stream().map(Member::name).toList());
    }
    List<String> absent =
        configured.stream().filter(name -> links.heartbeatOf(name) == null).toList();
    if (!absent.isEmpty()) {
      return "recovery needs %s to be connected, which may have joined and have newer metadata. If they have left, restart the nodes without them in their configuration"
          .formatted(absent);
    }
    List<String> incomplete =
        topology.buckets().stream()
            .filter(bucket -> hasLostPartitions(topology, bucket))
            .map(BucketDefinition::name)
            .toList();
    if (!request.incompleteBuckets().containsAll(incomplete)) {
      return "the buckets %s would lose whole partitions, whose replicas all have empty directories. Put the directories back, or accept the loss by naming these buckets"
          .formatted(incomplete);
    }
    replaceGroup(topology);
    return null;
  }

  /**
   * Returns whether all replicas of any partition have lost their directories. Catch-up would treat
   * such a partition as complete and empty.
   */
  private boolean hasLostPartitions(Topology topology, BucketDefinition bucket) {
    return bucket.storage() != BucketStorage.MEMORY
        && topology.tableOf(bucket).stream()
            .anyMatch(replicas ->
                replicas.current().stream()
                    .map(member -> links.heartbeatOf(topology.nameOf(member)))
                    .allMatch(heartbeat -> heartbeat == null || heartbeat.isEmpty()));
  }

  /** Does periodic work. */
  public void tick(long now) {
    Topology topology = environment.topology();
    group.follow(topology);
    RaftNode member = leadingMember();
    if (member != null && topology.exists()) {
      voters.adjust(member, topology, now);
    }
    if (!mayRecoverAutomatically(topology)) {
      recoveryWaitStartNanos = now;
    } else if (now - recoveryWaitStartNanos > leaderTimeoutNanos) {

      recoveryWaitStartNanos = now;
      leaderTimeoutNanos *= 2; // A very slow network needs time to elect a leader, too.
      replaceGroup(topology);
    }
    leaderTimeoutNanos = topology.founders().isEmpty() ? LEADER_TIMEOUT_NANOS : leaderTimeoutNanos;
    step();
  }

  /**
   * Nodes in memory lose their logs at every restart, so they recover without an operator. With
   * directories, a long election may only mean slow disks, and an operator has to decide.
   */
  private boolean mayRecoverAutomatically(Topology topology) {
    return topology.exists()
        && !topology.hasDirectories()
        && topology.members().get(0).name().equals(links.self().name)
        && haveAllAdopted(topology)
        && !hasLeader();
  }

  private boolean hasLeader() {
    return links.all().stream()
        .map(Neighbor::heartbeat)
        .anyMatch(heartbeat -> heartbeat != null && heartbeat.leads());
  }

  /**
   * Starts the next generation of the metadata group. This needs the consent of all members instead
   * of a vote: the new group commits nothing until all members have left the old group with the
   * same topology. Until then, any commit of the old group prevails.
   */
  private void replaceGroup(Topology topology) {
    LOG.warn(
        "{} replaces the metadata group, which has no leader, starting from version {} of the topology",
        links.self().name,
        topology.version());
    environment.adopt(TopologyBuilder.nextGeneration(topology));
  }

  private boolean haveAllAdopted(Topology topology) {
    return topology.members().stream()
        .map(member -> links.heartbeatOf(member.name()))
        .allMatch(heartbeat ->
            heartbeat != null
                && heartbeat.version() == topology.version()
                && heartbeat.generation() == topology.generation());
  }

  private @Nullable RaftNode leadingMember() {
    RaftNode member = group.member(environment.topology());
    return member != null && member.status().isLeader() && !environment.isFenced() ? member : null;
  }

  /** Proposes the next topology, if one is due. */
  public void step() {
    Topology topology = environment.topology();
    RaftNode member = leadingMember();
    if (member == null) {
      requests.clear();
    } else if (!isProposing && (topology.founders().isEmpty() || haveAllAdopted(topology))) {
      TopologyBuilder draft = topology.exists() ? next(member, topology) : first();
      if (draft != null && draft.isChanged()) {
        propose(member, draft.proposedBy(environment.run()).build());
      }
    }
  }

  private void propose(RaftNode member, Topology next) {
    isProposing = true;
    CompletableFuture<?> _ =
        member
            .proposeAsync(next.encode())
            .whenComplete((result, failure) ->
                environment.execute(() -> {
                  isProposing = false;
                  if (result instanceof ProposalResult.Committed) {
                    step();
                  }
                }));
  }

  /**
   * Returns the first topology of a new cluster, or null unless all configured members are
   * connected and have no topology. An absent member might hold the data of an existing cluster.
   */
  private @Nullable TopologyBuilder first() {
    boolean areAllNew =
        configured.stream()
            .map(links::heartbeatOf)
            .allMatch(heartbeat -> heartbeat != null && heartbeat.version() == 0);
    return areAllNew ? environment.bootstrap() : null;
  }

  private TopologyBuilder next(RaftNode leader, Topology topology) {
    TopologyBuilder draft =
        topology.founders().isEmpty()
            ? new TopologyBuilder(topology)
            : new TopologyBuilder(topology).confirm();
    for (Member member : topology.members()) {
      Heartbeat heartbeat = links.heartbeatOf(member.name());
      if (heartbeat == null) {
        continue;
      }
      if (heartbeat.run() != member.run()) {
        draft.register(member, heartbeat.run(), heartbeat.address());
      } else if (!member.isServing()
          && isProgressCurrent(heartbeat, member, topology)
          && heartbeat.progress().toCatchUp() == 0
          // Otherwise a rolling restart would stop the next voter before this one votes again.
          && VoterSelector.hasHealed(leader, member.name(), heartbeat)) {
        draft.serve(member);
      }
    }
    if (!draft.isChanged() && topology.isMoving() && hasMoved(leader, topology)) {
      draft.endMove();
    }
    return draft.isChanged() ? draft : nextRequest(topology);
  }

  private static boolean isProgressCurrent(Heartbeat heartbeat, Member member, Topology topology) {
    Progress progress = heartbeat.progress();
    return progress.incarnation() == member.incarnation() && progress.layout() == topology.layout();
  }

  /** Returns whether each new replica has verified its copy, and no leaver is a voter any more. */
  private boolean hasMoved(RaftNode leader, Topology topology) {
    for (Member member : topology.members()) {
      Heartbeat heartbeat = links.heartbeatOf(member.name());
      if (heartbeat != null && heartbeat.progress().diverged() > 0) {
        return false; // The switch could delete the last replica of a value.
      }
      boolean isDone =
          member.isServing()
              && heartbeat != null
              && isProgressCurrent(heartbeat, member, topology)
              && heartbeat.progress().toCopy() == 0;
      if (member.isLeaving()
          ? VoterSelector.includes(leader, member.name())
          : !isDone && topology.receives(member)) {
        return false;
      }
    }
    return true;
  }

  /**
   * Responds to the requests that are fulfilled or invalid, up to the first one that needs a
   * change.
   */
  private TopologyBuilder nextRequest(Topology topology) {
    for (Iterator<Map.Entry<Caller, Request>> open = requests.entrySet().iterator();
        open.hasNext(); ) {
      Map.Entry<Caller, Request> entry = open.next();
      String problem = null;
      try {
        TopologyBuilder draft = new TopologyBuilder(topology).apply(entry.getValue());
        if (draft.isChanged()) {
          return draft;
        }
      } catch (KvException | IllegalArgumentException e) {
        problem = e.getMessage();
      }
      MetadataRequests.respond(links, entry.getKey().peer, entry.getKey().call, problem);
      open.remove();
    }
    return new TopologyBuilder(topology);
  }
}
