package io.ashlar.kv.control;

import io.ashlar.kv.KvException;
import io.ashlar.kv.link.Links;
import io.ashlar.kv.link.Neighbour;
import io.ashlar.kv.protocol.Heartbeat;
import io.ashlar.kv.protocol.Progress;
import io.ashlar.kv.topology.Draft;
import io.ashlar.kv.topology.Member;
import io.ashlar.kv.topology.Request;
import io.ashlar.kv.topology.Topology;
import io.ashlar.raft.ProposalResult;
import io.ashlar.raft.RaftNode;
import java.util.Iterator;
import java.util.LinkedHashMap;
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

  /** How long all members must show that the group is lost, before it is founded again. */
  private static final long LOST_NANOS = TimeUnit.SECONDS.toNanos(3);

  /** The node around a controller. */
  public interface Environment {
    Topology topology();

    /** Returns the first topology of a new cluster. */
    Draft found();

    void adopt(Topology topology);

    /** Runs a task as a turn of the event loop. */
    void execute(Runnable task);
  }

  private record Caller(Neighbour peer, long call) {}

  private final Set<String> configured;
  private final Links links;
  private final Group group;
  private final Environment environment;
  private final Voters voters;
  private final Map<Caller, Request> requests = new LinkedHashMap<>();

  private boolean isProposing;
  private long lastIntactNanos;

  public Controller(Set<String> configured, Links links, Group group, Environment environment, long now) {
    this.configured = configured;
    this.links = links;
    this.group = group;
    this.environment = environment;
    this.voters = new Voters(links);
    this.lastIntactNanos = now;
  }

  /** Takes a request. Its sender repeats it if this node does not lead. */
  public void onRequest(Neighbour from, long call, Request request) {
    requests.put(new Caller(from, call), request);
    step();
  }

  /** Does periodic work. */
  public void tick(long now) {
    Topology topology = environment.topology();
    group.follow(topology);
    RaftNode member = leadingMember();
    if (member != null && topology.exists()) {
      voters.adjust(member, topology, now);
    }
    if (!isGroupLost(topology)) {
      lastIntactNanos = now;
    } else if (now - lastIntactNanos > LOST_NANOS) {
      LOG.warn("most voters of the metadata group have lost their logs. {} founds it again from version {} of the topology",
          links.self().name, topology.version());
      lastIntactNanos = now;
      environment.adopt(Draft.nextGeneration(topology));
    }
    step();
  }

  /**
   * Returns whether this node has to replace the group. That needs no vote: all members are present,
   * have the same topology, and too few of them have a log to ever commit again.
   */
  private boolean isGroupLost(Topology topology) {
    if (!topology.exists() || !topology.members().get(0).name().equals(links.self().name)) {
      return false;
    }
    int logs = 0;
    for (Member member : topology.members()) {
      Heartbeat heartbeat = links.heartbeatOf(member.name());
      if (heartbeat == null || heartbeat.leads() || heartbeat.version() != topology.version()) {
        return false;
      }
      logs += heartbeat.keepsLog() ? 1 : 0;
    }
    long founders = topology.members().stream().filter(member -> member.role() != Member.Role.JOINING).count();
    return logs <= Math.min(founders, Topology.MAX_VOTERS) / 2;
  }

  private @Nullable RaftNode leadingMember() {
    RaftNode member = group.member(environment.topology());
    return member != null && member.status().isLeader() ? member : null;
  }

  /** Proposes the next topology, if one is due. */
  public void step() {
    RaftNode member = leadingMember();
    if (member == null) {
      requests.clear();
    } else if (!isProposing) {
      Topology topology = environment.topology();
      Draft draft = topology.exists() ? next(member, topology) : first();
      if (draft != null && draft.isChanged()) {
        propose(member, draft.build());
      }
    }
  }

  private void propose(RaftNode member, Topology next) {
    isProposing = true;
    CompletableFuture<?> unused =
        member.propose(next.encode()).whenComplete((result, failure) ->
            environment.execute(() -> {
              isProposing = false;
              if (result instanceof ProposalResult.Committed) {
                step();
              }
            }));
  }

  /** A member that is absent may have data, so all must be present and new. */
  private @Nullable Draft first() {
    boolean areAllNew =
        configured.stream().map(links::heartbeatOf).allMatch(heartbeat -> heartbeat != null && heartbeat.version() == 0);
    return areAllNew ? environment.found() : null;
  }

  private Draft next(RaftNode leader, Topology topology) {
    Draft draft = new Draft(topology);
    for (Member member : topology.members()) {
      Heartbeat heartbeat = links.heartbeatOf(member.name());
      if (heartbeat == null) {
        continue;
      }
      if (heartbeat.run() != member.run()) {
        draft.register(member, heartbeat.run(), heartbeat.address());
      } else if (!member.isServing()
          && isAbout(heartbeat, member, topology)
          && heartbeat.progress().toCatchUp() == 0
          // Otherwise a rolling restart would stop the next voter before this one has healed.
          && (heartbeat.votes() || !Voters.includes(leader, member.name()))) {
        draft.serve(member);
      }
    }
    if (!draft.isChanged() && topology.isMoving() && hasMoved(leader, topology)) {
      draft.endMove();
    }
    return draft.isChanged() ? draft : nextRequest(topology);
  }

  private static boolean isAbout(Heartbeat heartbeat, Member member, Topology topology) {
    Progress progress = heartbeat.progress();
    return progress.incarnation() == member.incarnation() && progress.layout() == topology.layout();
  }

  /** Returns whether each new replica has verified its copy, and no leaver is a voter any more. */
  private boolean hasMoved(RaftNode leader, Topology topology) {
    for (Member member : topology.members()) {
      Heartbeat heartbeat = links.heartbeatOf(member.name());
      boolean isDone =
          member.isServing() && heartbeat != null && isAbout(heartbeat, member, topology) && heartbeat.progress().toCopy() == 0;
      if (member.isLeaving() ? Voters.includes(leader, member.name()) : !isDone && topology.receives(member)) {
        return false;
      }
    }
    return true;
  }

  /** Responds to the requests that are fulfilled or invalid, up to the first one that needs a change. */
  private Draft nextRequest(Topology topology) {
    for (Iterator<Map.Entry<Caller, Request>> open = requests.entrySet().iterator(); open.hasNext(); ) {
      Map.Entry<Caller, Request> entry = open.next();
      String problem = null;
      try {
        Draft draft = new Draft(topology).apply(entry.getValue());
        if (draft.isChanged()) {
          return draft;
        }
      } catch (KvException | IllegalArgumentException e) {
        problem = e.getMessage();
      }
      Requests.respond(links, entry.getKey().peer, entry.getKey().call, problem);
      open.remove();
    }
    return new Draft(topology);
  }
}
