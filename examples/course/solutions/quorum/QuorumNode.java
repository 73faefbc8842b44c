package io.ashlar.examples.course.homework.quorum;

import io.ashlar.examples.course.clock.VectorClock;
import io.ashlar.examples.course.homework.SimpleRing;
import io.ashlar.examples.course.homework.quorum.Message.Read;
import io.ashlar.examples.course.homework.quorum.Message.ReadReply;
import io.ashlar.examples.course.homework.quorum.Message.Write;
import io.ashlar.examples.course.homework.quorum.Message.WriteReply;
import io.ashlar.loadbalancer.hash.Murmur3;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;

/**
 * Week 2: one node of an eventually consistent key-value store, in the style of Amazon's Dynamo. It
 * uses your {@link SimpleRing}, so finish that first. Then work through the phases in order.
 *
 * <p>A node has two jobs. As a <b>replica</b>, it stores some of the keys. As a <b>coordinator</b>,
 * it serves a client's call for any key by asking the replicas of that key. Many calls can be in
 * progress at once. A coordinator need not send a request again, and no other node stands in for a
 * replica that is down.
 */
public final class QuorumNode {
  private final Host host;
  private final Settings settings;
  private final SimpleRing ring;

  // The calls that this node coordinates, by their ids. A reply to an unknown id is too late.
  private final Map<Long, PendingPut> puts = new HashMap<>();
  private final Map<Long, PendingGet> gets = new HashMap<>();

  /** Ids are never used again, so that a late reply cannot count for a later call. */
  private long lastId;

  /** The network can duplicate a reply, so a call counts the replicas and not their replies. */
  private record PendingPut(
      VectorClock clock, Set<String> replied, CompletableFuture<VectorClock> result) {}

  /** A get also keeps the versions that each replica is known to have. */
  private record PendingGet(
      String key, Map<String, List<Version>> replies, CompletableFuture<ReadResult> result) {}

  public QuorumNode(Host host, Settings settings) {
    this.host = host;
    this.settings = settings;
    ring = new SimpleRing(settings.nodes(), Settings.POINTS_PER_NODE);
  }

  // Phase 1: replicas. The network is healthy, R and W equal N, and the writes of a key do not
  // overlap.

  /**
   * Returns the names of a key's N replicas: the first N different nodes on the ring, from the
   * key's {@link Murmur3#hash64} onwards.
   */
  public List<String> replicasOf(String key) {
    long hash = Murmur3.hash64(key);
    List<Integer> chosen = new ArrayList<>();
    while (chosen.size() < settings.n()) {
      // A node has many points, and two replicas on one machine would fail together.
      chosen.add(ring.ownerIndex(hash, index -> !chosen.contains(index)));
    }
    return chosen.stream().map(index -> ring.members().get(index).value()).toList();
  }

  /**
   * Writes a value to all replicas of a key. The future completes as soon as W of them have
   * replied, and fails with a {@link TimeoutException} after {@link Settings#TIMEOUT_MILLIS}.
   *
   * @param client the name of the writer, which makes one call at a time
   * @param context the client's knowledge of this key: the contexts that its earlier gets and puts
   *     have returned, merged. After a failed put, a client starts again under a new name
   * @return the vector clock of the new version
   */
  public CompletableFuture<VectorClock> put(
      String client, String key, String value, VectorClock context) {
    // The counter is the client's. Two clients that use the same coordinator have not seen each
    // other's writes, but the coordinator's counter would put those writes in an order.
    VectorClock clock = context.increment(client);
    Version version = new Version(value, host.nowMillis(), clock);
    PendingPut call = new PendingPut(clock, new HashSet<>(), new CompletableFuture<>());
    long id = ++lastId;
    puts.put(id, call);
    sendToReplicas(key, new Write(id, key, List.of(version)));
    expire(id, call.result());
    return call.result();
  }

  /**
   * Reads a key from all of its replicas. The future completes as soon as R of them have replied,
   * and fails with a {@link TimeoutException} after {@link Settings#TIMEOUT_MILLIS}.
   *
   * <p>From phase 3 on, the result has one value for each sibling. If two concurrent writes have
   * equal values, it therefore contains that value twice.
   */
  public CompletableFuture<ReadResult> get(String key) {
    PendingGet call = new PendingGet(key, new LinkedHashMap<>(), new CompletableFuture<>());
    long id = ++lastId;
    gets.put(id, call);
    sendToReplicas(key, new Read(id, key));
    expire(id, call.result());
    return call.result();
  }

  /** Handles a request as a replica, or a reply as a coordinator. */
  public void receive(String sender, Message message) {
    switch (message) {
      case Write write -> {
        // Writes arrive late and twice, so a replica merges them instead of overwriting.
        host.store(write.key(), reconcile(List.of(host.load(write.key()), write.versions())));
        host.send(sender, new WriteReply(write.id()));
      }
      case Read read -> host.send(sender, new ReadReply(read.id(), host.load(read.key())));
      case WriteReply reply when puts.containsKey(reply.id()) ->
          onWriteReply(puts.get(reply.id()), sender);
      case ReadReply reply when gets.containsKey(reply.id()) ->
          onReadReply(gets.get(reply.id()), sender, reply.versions());
      case WriteReply _, ReadReply _ -> {} // The call has already ended.
    }
  }

  /** Asks all replicas instead of a quorum, because any of them may be slow or down. */
  private void sendToReplicas(String key, Message request) {
    replicasOf(key).forEach(replica -> host.send(replica, request));
  }

  // Phase 2: quorums. The remaining phases have no new methods, so their checks fail until you
  // extend the methods above. Nodes go down, and the network misbehaves. With R + W > N, a get must
  // still see every write that was acknowledged before it began. Last-write-wins decides between
  // two versions, both in a get and on a replica, which stores only the winner.

  /**
   * Forgets a call after the timeout, and fails it unless it has completed. A failed put is not
   * undone: some replicas may have its version, and a later get may return it.
   */
  private void expire(long id, CompletableFuture<?> result) {
    host.schedule(
        Settings.TIMEOUT_MILLIS,
        () -> {
          puts.remove(id);
          gets.remove(id);
          result.completeExceptionally(new TimeoutException("too few replicas have replied"));
        });
  }

  private void onWriteReply(PendingPut call, String replica) {
    call.replied().add(replica);
    if (call.replied().size() >= settings.w()) {
      call.result().complete(call.clock());
    }
  }

  /**
   * Any R replicas include one of the W that have acknowledged a write, if R + W > N. That one has
   * the write or a newer one, and reconciling cannot prefer an older version to it.
   */
  private void onReadReply(PendingGet call, String replica, List<Version> versions) {
    call.replies().putIfAbsent(replica, versions);
    if (call.replies().size() >= settings.r()) {
      List<Version> current = reconcile(call.replies().values());
      call.result().complete(resultOf(current)); // Later replies leave the result as it is.
      repair(call, current);
    }
  }

  /**
   * Returns the versions that remain of those in several lists. Neither their order nor a duplicate
   * matters, which is why replicas agree once they have received the same writes.
   */
  private List<Version> reconcile(Collection<List<Version>> lists) {
    List<Version> all = lists.stream().flatMap(List::stream).distinct().toList();
    if (all.isEmpty()) {
      return all;
    }
    return switch (settings.conflicts()) {
      case LAST_WRITE_WINS -> List.of(latest(all));
      case SIBLINGS -> all.stream().filter(version -> !isReplaced(version, all)).toList();
    };
  }

  /** The values break a tie. Without that, each replica would keep the one that it got first. */
  private static Version latest(List<Version> versions) {
    return Collections.max(
        versions, Comparator.comparingLong(Version::timestamp).thenComparing(Version::value));
  }

  // Phase 3: vector clocks. The clock of a new version is its context, with the client's counter
  // incremented. With Conflicts.SIBLINGS, a version replaces only those with an earlier clock. A
  // replica stores all others side by side, and a get returns them all. Last-write-wins must keep
  // working.

  /** Returns whether the writer of another version had seen this one. */
  private static boolean isReplaced(Version version, List<Version> others) {
    return others.stream()
        .anyMatch(other -> version.clock().compareWith(other.clock()) == VectorClock.Order.BEFORE);
  }

  /**
   * The context includes the clock of every sibling, so a write with it comes after all of them.
   */
  private static ReadResult resultOf(List<Version> versions) {
    return new ReadResult(
        versions.stream().map(Version::value).toList(),
        versions.stream().map(Version::clock).reduce(VectorClock.empty(), VectorClock::merge));
  }

  // Phase 4: read repair. After a get, its coordinator sends the current versions to each replica
  // that lacks one of them, and to no other. Replies that arrive after the quorum count too, so one
  // get makes all reachable replicas agree. For that, remember a get until its timeout. Give a
  // repair an id that no call has, so that its reply is ignored.

  /**
   * Updates the stale replicas among those that have replied. A late reply can be stale itself, or
   * have a version that makes the earlier ones stale, so this runs again for each.
   */
  private void repair(PendingGet call, List<Version> current) {
    for (Map.Entry<String, List<Version>> reply : call.replies().entrySet()) {
      if (!reply.getValue().containsAll(current)) {
        // The versions keep their clocks and timestamps, or a repair would be a new write. Nothing
        // waits for the reply: if the repair is lost, the next get sends it again.
        host.send(reply.getKey(), new Write(++lastId, call.key(), current));
        reply.setValue(current);
      }
    }
  }
}
