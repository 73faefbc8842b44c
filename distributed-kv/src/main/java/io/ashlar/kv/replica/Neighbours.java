package io.ashlar.kv.replica;

import io.ashlar.loadbalancer.health.PhiAccrualDetector;
import java.time.Duration;
import java.util.List;

/**
 * The state of the other nodes as this node sees it: connected or not, suspiciously silent or not,
 * and their time of day. Confined to the node's thread.
 *
 * <p><b>Clocks.</b> A message is delayed, so a neighbour's time of day always seems too early,
 * never too late. The latest that was seen within some seconds is closest to the truth. It is kept
 * relative to the ticker, which does not jump, so a jump of this node's own time of day shows
 * immediately.
 */
public final class Neighbours {
  /** How often nodes send a heartbeat. */
  public static final Duration BEAT = Duration.ofMillis(250);

  /** At this suspicion, one silence in a hundred million is innocent. */
  private static final double SUSPICIOUS = 8;

  private static final Duration GRACE = Duration.ofMillis(500);
  private static final int BEATS_OF_A_WINDOW = 20;
  private static final long NANOS_PER_MILLI = 1_000_000;

  public final int self;
  public final List<String> names;

  /** How far the time of day of two nodes may differ. */
  final long maxSkewMillis;

  private final Neighbour[] neighbours;

  /** How many connections there have been with each node. */
  private final int[] connections;

  private long judgedNanos;
  private boolean judged;

  /** Another node. */
  private static final class Neighbour {
    boolean connected;
    boolean readable;
    boolean suspicious;
    PhiAccrualDetector detector = new PhiAccrualDetector(BEAT, GRACE);

    /** The latest time of day minus the ticker, in this window and the one before. */
    long lead = Long.MIN_VALUE;

    long earlierLead = Long.MIN_VALUE;
    int beats;
  }

  /**
   * Creates the neighbours, none of which is connected.
   *
   * @param self the number of this node
   * @param names the names of all nodes, sorted
   * @param maxSkew how far the time of day of two nodes may differ
   */
  public Neighbours(int self, List<String> names, Duration maxSkew) {
    this.self = self;
    this.names = names;
    this.maxSkewMillis = maxSkew.toMillis();
    this.neighbours = new Neighbour[names.size()];
    this.connections = new int[names.size()];
    for (int i = 0; i < neighbours.length; i++) {
      neighbours[i] = new Neighbour();
    }
  }

  public int size() {
    return neighbours.length;
  }

  public String ownName() {
    return names.get(self);
  }

  public void connected(int node, long now) {
    Neighbour neighbour = new Neighbour();
    neighbour.connected = true;
    neighbour.detector.heartbeat(now);
    neighbours[node] = neighbour;
    connections[node]++;
  }

  /**
   * Returns the number of the last connection with a node. Late responses need it: a node that was
   * restarted numbers its calls from the beginning, and would take the response to an earlier call
   * for that to a new one.
   */
  public int connection(int node) {
    return connections[node];
  }

  public void disconnected(int node) {
    neighbours[node].connected = false;
  }

  /**
   * Takes note of a heartbeat.
   *
   * @return whether it is the first one of this connection
   */
  public boolean heard(int node, long millis, boolean readable, long now) {
    Neighbour neighbour = neighbours[node];
    neighbour.detector.heartbeat(now);
    neighbour.suspicious = false;
    neighbour.readable = readable;
    if (++neighbour.beats % BEATS_OF_A_WINDOW == 0) {
      neighbour.earlierLead = neighbour.lead;
      neighbour.lead = Long.MIN_VALUE;
    }
    neighbour.lead = Math.max(neighbour.lead, millis - now / NANOS_PER_MILLI);
    return neighbour.beats == 1;
  }

  /**
   * Looks for silent neighbours. A node that was paused itself has not listened, and suspects no
   * other one for that.
   */
  public void judge(long now) {
    boolean paused = judged && now - judgedNanos > 3 * BEAT.toNanos();
    judged = true;
    judgedNanos = now;
    for (Neighbour neighbour : neighbours) {
      if (paused) {
        neighbour.detector = new PhiAccrualDetector(BEAT, GRACE);
        neighbour.detector.heartbeat(now);
      }
      neighbour.suspicious = neighbour.connected && neighbour.detector.phi(now) > SUSPICIOUS;
    }
  }

  /** Returns whether messages can be sent to a node. */
  public boolean isConnected(int node) {
    return node == self || neighbours[node].connected;
  }

  /** Returns whether a node can be expected to answer. */
  public boolean isReachable(int node) {
    return node == self || (neighbours[node].connected && !neighbours[node].suspicious);
  }

  /** Returns whether a node has sent its time of day over the present connection. */
  public boolean hasSentTime(int node) {
    return node == self || neighbours[node].beats > 0;
  }

  /** Returns whether another node can be expected to answer reads. */
  public boolean isReadable(int node) {
    return isReachable(node) && neighbours[node].readable;
  }

  /**
   * Returns whether this node's time of day is wrong: at least as many nodes contradict it as agree
   * with it, this node included. If two nodes disagree, none of them can know which one is right.
   */
  public boolean isSkewed(long millis, long now) {
    int agreeing = 1;
    int contradicting = 0;
    for (Neighbour neighbour : neighbours) {
      long lead = Math.max(neighbour.lead, neighbour.earlierLead);
      if (neighbour.connected && lead != Long.MIN_VALUE) {
        long skew = Math.abs(lead + now / NANOS_PER_MILLI - millis);
        agreeing += skew <= maxSkewMillis ? 1 : 0;
        contradicting += skew <= maxSkewMillis ? 0 : 1;
      }
    }
    return contradicting >= agreeing;
  }

  /** Returns a node with its state, for messages. */
  public String describe(int node) {
    Neighbour neighbour = neighbours[node];
    String state =
        node == self
            ? "this node"
            : !neighbour.connected
                ? "not connected"
                : neighbour.suspicious || !hasSentTime(node)
                    ? "silent"
                    : neighbour.readable ? "reachable" : "reachable, but copying data";
    return names.get(node) + " (" + state + ")";
  }
}
