package io.ashlar.testkit.simulation;

import io.ashlar.testkit.random.SeededRandom;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * A one-way link between two nodes, with its conditions and ongoing faults.
 *
 * <p>The latency and faults of each message are sampled from a separate random stream. Its seed
 * combines the simulation's seed, the node names, the send time and the message's index within that
 * instant. Each connection has a stream that is seeded in the same way. If a fault is removed,
 * every message that does not depend on it is sent at the same time and gets the same random
 * values. This is what allows a failing schedule to shrink. With one shared stream, a single extra
 * message would change the outcome for all later messages.
 */
final class Link {
  private final SimulatedNode from;
  private final SimulatedNode to;
  private final long seed;
  private @Nullable LinkConditions conditions;
  private long messages;
  private final InstantCounter sent = new InstantCounter();
  private final InstantCounter opened = new InstantCounter();

  /** The time at which a link with limited bandwidth has transmitted everything sent so far. */
  private long busyUntil;

  /** The number of ongoing partitions that block this link. */
  private int cuts;

  private int pauses;

  /** The factor by which the latency is multiplied. */
  private long slowness = 1;

  private final ArrayDeque<Event> held = new ArrayDeque<>();

  Link(SimulatedNode from, SimulatedNode to, SeededRandom root) {
    this.from = from;
    this.to = to;
    this.seed = root.fork("link").fork(from.name()).fork(to.name()).seed();
  }

  SimulatedNode from() {
    return from;
  }

  SimulatedNode to() {
    return to;
  }

  @Nullable LinkConditions conditions() {
    return conditions;
  }

  void conditions(LinkConditions newConditions) {
    conditions = newConditions;
  }

  /** Counts one more message; returns its number, from 1. */
  long nextMessage(long now) {
    sent.next(now);
    return ++messages;
  }

  /** How many messages were sent over this link at the instant of the last one. */
  int messagesAtLastInstant() {
    return sent.count();
  }

  /** Reseeds the generator for the last message. */
  void reseed(SeededRandom random) {
    // Large odd multipliers spread nearby times and counts over the whole range of seeds.
    random.reset(seed + sent.instant() * 0x9e3779b97f4a7c15L + sent.count() * 0xd1342543de82ef95L);
  }

  /** Returns the random stream for a new connection over this link. */
  SeededRandom nextConnection(long now) {
    return SeededRandom.of(seed).fork("connection").fork(now).fork(opened.next(now));
  }

  boolean isCut() {
    return cuts > 0;
  }

  /** Begins (1) or ends (-1) a partition of this link. */
  void cut(int change) {
    cuts += change;
  }

  boolean isPaused() {
    return pauses > 0;
  }

  void hold(Event event) {
    held.add(event);
  }

  /** Begins (1) or ends (-1) a pause. Returns the buffered events once the last pause has ended. */
  ArrayDeque<Event> pause(int change) {
    pauses += change;
    if (pauses > 0 || held.isEmpty()) {
      return new ArrayDeque<>();
    }
    ArrayDeque<Event> released = held.clone();
    held.clear();
    return released;
  }

  void slow(long factor) {
    slowness += factor - 1;
  }

  void unslow(long factor) {
    slowness -= factor - 1;
  }

  /**
   * Returns the arrival time of {@code size} bytes that are sent now. It does not include the extra
   * delay of a reordering fault.
   */
  long arrival(long now, int size, LinkConditions effective, SeededRandom random) {
    long start = now;
    if (effective.bytesPerSecond() > 0) {
      start = Math.max(now, busyUntil) + size * 1_000_000_000L / effective.bytesPerSecond();
      busyUntil = start;
    }
    long latency = Durations.clamp(effective.latency().nanos(random));
    return start
        + (slowness == 1 ? latency : Math.min(latency, Durations.MAX_NANOS / slowness) * slowness);
  }
}
