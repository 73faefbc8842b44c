package io.ashlar.examples.course.homework.quorum;

import io.ashlar.examples.course.clock.VectorClock;
import io.ashlar.examples.course.homework.SimpleRing;
import io.ashlar.examples.course.homework.Todo;
import io.ashlar.loadbalancer.hash.Murmur3;
import java.util.List;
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
    throw new Todo("Call ring.ownerIndex N times, and exclude the nodes that you already have.");
  }

  /**
   * Writes a value to all replicas of a key. The future completes as soon as W of them have
   * replied, and fails with a {@link TimeoutException} after {@link Settings#TIMEOUT_MILLIS}.
   *
   * @param client the name of the writer, which makes one call at a time
   * @param context the client's knowledge of this key: the contexts that its earlier gets and puts
   *     have returned, merged. It is empty as long as your node returns empty ones, which it may
   *     until phase 3. After a failed put, a client starts again under a new name
   * @return the vector clock of the new version
   */
  public CompletableFuture<VectorClock> put(
      String client, String key, String value, VectorClock context) {
    throw new Todo("Remember the call under a new id, and send a Write to each replica.");
  }

  /**
   * Reads a key from all of its replicas. The future completes as soon as R of them have replied,
   * and fails with a {@link TimeoutException} after {@link Settings#TIMEOUT_MILLIS}.
   *
   * <p>From phase 3 on, the result has one value for each sibling. If two concurrent writes have
   * equal values, it therefore contains that value twice.
   */
  public CompletableFuture<ReadResult> get(String key) {
    throw new Todo("Remember the call under a new id, and send a Read to each replica.");
  }

  /** Handles a request as a replica, or a reply as a coordinator. */
  public void receive(String sender, Message message) {
    throw new Todo("Answer a Write or a Read from the disk. For a reply, find the call by its id.");
  }

  // Phase 2: quorums. The remaining phases have no new methods, so their checks fail until you
  // extend the methods above. Nodes go down, and the network misbehaves. With R + W > N, a get must
  // still see every write that was acknowledged before it began. Last-write-wins decides between
  // two versions, both in a get and on a replica, which stores only the winner.

  // Phase 3: vector clocks. The clock of a new version is its context, with the client's counter
  // incremented. With Conflicts.SIBLINGS, a version replaces only those with an earlier clock. A
  // replica stores all others side by side, and a get returns them all. Last-write-wins must keep
  // working.

  // Phase 4: read repair. After a get, its coordinator sends the current versions to each replica
  // that lacks one of them, and to no other. Replies that arrive after the quorum count too, so one
  // get makes all reachable replicas agree. For that, remember a get until its timeout. Give a
  // repair an id that no call has, so that its reply is ignored.
}
