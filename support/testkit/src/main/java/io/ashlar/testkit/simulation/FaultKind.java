package io.ashlar.testkit.simulation;

/** The kinds of faults. */
public enum FaultKind {
  /** A message is dropped. */
  LOSS(Target.MESSAGE),
  /** A message arrives twice. */
  DUPLICATION(Target.MESSAGE),
  /** A message is held back, so that later ones overtake it. */
  REORDERING(Target.MESSAGE),
  /** The nodes are split into two groups that cannot reach each other. */
  PARTITION(Target.LINK),
  /** One node cannot reach another one, which can still reach it. */
  ONE_WAY_PARTITION(Target.LINK),
  /** One direction between two nodes is {@code amount} times as slow. */
  SLOW_LINK(Target.LINK),
  /** One direction between two nodes buffers all traffic until the fault ends. */
  LINK_PAUSE(Target.LINK),
  /** All connections between two nodes are reset. */
  CONNECTION_RESET(Target.LINK),
  /** The first of two nodes sees its connections to the second one reset, the second does not. */
  HALF_OPEN(Target.LINK),
  /** A node's process is killed, and started again. */
  PROCESS_KILL(Target.NODE),
  /** A node loses power and later restarts. */
  POWER_LOSS(Target.NODE),
  /** A node's process is paused while its clock keeps running. */
  NODE_PAUSE(Target.NODE),
  /**
   * A node's clock gains {@code amount} parts per million. If drift faults overlap, the newest one
   * applies.
   */
  CLOCK_DRIFT(Target.NODE),
  /** A node's wall clock jumps by {@code amount} nanoseconds. */
  CLOCK_JUMP(Target.NODE),
  /** A node is paused and so is its clock. */
  CLOCK_SUSPEND(Target.NODE),
  /** A node loses power and its disk, and comes back empty. */
  DISK_LOSS(Target.NODE),
  /** A bit on a node's disk is corrupted. */
  CORRUPTION(Target.NODE),
  /**
   * A node's process is killed at its {@code amount}-th disk operation from the given time on, and
   * started again.
   */
  KILL_AT_OPERATION(Target.NODE),
  /**
   * A node loses power at its {@code amount}-th disk operation from the given time on, and later
   * restarts.
   */
  POWER_LOSS_AT_OPERATION(Target.NODE),
  /**
   * All nodes lose power at the same instant and later restart. The outage begins during the {@code
   * amount}-th disk operation of the first node from the given time on, or at that time if the
   * amount is 0. {@link FaultBudget#maxNodesDown} does not limit it: choose this kind for a system
   * that keeps its promises after a full outage.
   */
  BLACKOUT(Target.NODE);

  private enum Target {
    MESSAGE,
    LINK,
    NODE
  }

  private final Target target;

  FaultKind(Target target) {
    this.target = target;
  }

  /**
   * Returns whether this kind of fault affects each message with some probability. All other kinds
   * are scheduled for a specific time.
   *
   * @return true for loss, duplication and reordering
   */
  public boolean isOfMessage() {
    return target == Target.MESSAGE;
  }

  /**
   * Returns whether this kind affects the links between nodes and not the nodes themselves. {@link
   * FaultInjector#targets} limits only the latter.
   *
   * @return true for partitions, slow and paused links, and broken connections
   */
  public boolean isOfLink() {
    return target == Target.LINK;
  }

  /** Returns whether this kind is triggered by a disk operation rather than by a time. */
  boolean isAtOperation() {
    return this == KILL_AT_OPERATION || this == POWER_LOSS_AT_OPERATION;
  }

  /** Returns whether this kind crashes a node at a planned time. */
  boolean isCrash() {
    return switch (this) {
      case PROCESS_KILL, POWER_LOSS, DISK_LOSS, BLACKOUT -> true;
      default -> false;
    };
  }
}
