package io.ashlar.examples.course.homework.quorum;

import java.util.List;

/**
 * The simulated machine that a node runs on: its network, clock and disk. The host calls one method
 * of the node at a time, so the node needs no threads and no locks. It must never block.
 */
public interface Host {
  /** Returns this node's name. */
  String name();

  /**
   * Sends a message to a node, which can be this one. On a healthy network, it arrives after 1 to 5
   * ms. From phase 2 on, it can also be lost, delayed, overtaken or delivered twice. A node that is
   * down neither sends nor receives, but it returns with its memory and its disk.
   */
  void send(String node, Message message);

  /** Runs a task once after a delay, even if this node is down by then. */
  void schedule(int millis, Runnable task);

  /**
   * Returns the time in milliseconds. Under last-write-wins, the clocks of all nodes agree. With
   * siblings, they can be seconds apart.
   */
  long nowMillis();

  /**
   * Returns the versions of a key on this node's disk, as a list that cannot be changed. It is
   * empty if the key is absent.
   */
  List<Version> load(String key);

  /** Replaces the versions of a key on this node's disk. They are durable when this returns. */
  void store(String key, List<Version> versions);
}
