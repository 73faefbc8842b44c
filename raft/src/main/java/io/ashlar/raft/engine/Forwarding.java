package io.ashlar.raft.engine;

import static io.ashlar.raft.protocol.Member.NO_MEMBER;

import io.ashlar.raft.client.PendingRequests;
import io.ashlar.raft.core.RaftCore;
import io.ashlar.raft.wire.Reply;
import io.ashlar.raft.wire.Request;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Forwards requests to the leader, and returns its replies. Confined to the event loop. */
final class Forwarding {
  static final Reply NO_LEADER = Reply.of(Reply.Status.RETRY, "no leader is reachable");

  /** The maximum size of the forwarded requests in flight, which equals a leader's own limit. */
  private static final long MAX_BYTES = 64L << 20;

  /** The minimum time for which a former leader's replies are awaited. */
  private static final long MIN_GRACE_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

  private final RaftSettings settings;
  private final RaftCore core;
  private final Network network;
  private final PendingRequests outstanding;

  /** The former leaders by name, and how much longer we wait for each one's replies. */
  private final Map<String, Long> graceNanosByFormerLeader = new TreeMap<>();

  private @Nullable String lastLeader;
  private int lastLeaderId;

  Forwarding(RaftSettings settings, RaftCore core, Network network) {
    this.settings = settings;
    this.core = core;
    this.network = network;
    this.outstanding = new PendingRequests(settings.random().nextLong());
  }

  void forward(Request.Kind kind, byte[] bytes, Consumer<Reply> onReply) {
    String leader = network.connectedName(core.leader());
    if (leader == null) {
      onReply.accept(NO_LEADER);
    } else if (outstanding.bytes() > 0 && outstanding.bytes() + bytes.length > MAX_BYTES) {
      onReply.accept(Reply.of(Reply.Status.BUSY, "too many commands are waiting for the leader"));
    } else {
      noteLeader(leader);
      network.send(leader, outstanding.add(leader, kind, bytes, onReply));
    }
  }

  /**
   * Records the current leader, and starts the grace period of the previous one if it has changed.
   */
  private void noteLeader(@Nullable String leader) {
    if (!Objects.equals(leader, lastLeader)) {
      if (lastLeader != null) {
        graceNanosByFormerLeader.put(lastLeader, graceNanos(lastLeaderId));
      }
      graceNanosByFormerLeader.keySet().removeIf(name -> name.equals(leader));
      lastLeader = leader;
    }
    lastLeaderId = core.leader();
  }

  /**
   * Returns how long to wait for a former leader. After a leadership transfer, it still replies to
   * every request, which takes a round trip. A leader that has been silent for an election timeout
   * has probably failed, and its requests should soon be retried elsewhere.
   */
  private long graceNanos(int formerLeader) {
    // silentTicks returns -1 for a member that has never sent a message.
    long silentNanos = Math.max(0, core.silentTicks(formerLeader)) * settings.tickNanos();
    return Math.max(MIN_GRACE_NANOS, settings.electionTimeout().toNanos() - silentNanos);
  }

  /** Stops waiting for a leader that was replaced. */
  void tick(long nanos) {
    if (core.leader() != NO_MEMBER) {
      noteLeader(network.connectedName(core.leader()));
    }
    graceNanosByFormerLeader.replaceAll((name, left) -> left - nanos);
    for (String name : List.copyOf(graceNanosByFormerLeader.keySet())) {
      // The positive default skips a name that is no longer in the map.
      if (graceNanosByFormerLeader.getOrDefault(name, 1L) <= 0) {
        graceNanosByFormerLeader.remove(name);
        outstanding.abandon(name::equals, name + " was replaced as the leader");
      }
    }
  }

  boolean hasOpenRequests() {
    return outstanding.bytes() > 0;
  }

  PendingRequests outstanding() {
    return outstanding;
  }
}
