package io.ashlar.testkit.simulation;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a planned crash interrupts one of a node's disk operations.
 *
 * <p>An event runs as a whole, but its disk operations take time. A crash that is planned for a
 * time within an operation happens at that point: the process dies in the middle of its event, and
 * the operation has not taken effect. Other crashes are planned for the n-th operation from some
 * time on.
 */
final class CrashPlan {
  private final SimulatedNode node;
  private final FaultInjector injector;
  private final Times atTimes = new Times();
  private final List<Countdown> atOperations = new ArrayList<>();

  /**
   * Crashes that are planned for a specific time, earliest first. Obsolete entries are removed
   * lazily when they reach the front.
   */
  static final class Times {
    private final PriorityQueue<FaultInjector.FaultStartEvent> crashes =
        new PriorityQueue<>(Comparator.comparingLong(FaultInjector.FaultStartEvent::time));

    void add(FaultInjector.FaultStartEvent crash) {
      crashes.add(crash);
    }

    FaultInjector.@Nullable FaultStartEvent next() {
      while (!crashes.isEmpty() && crashes.element().isOver()) {
        crashes.remove();
      }
      return crashes.peek();
    }

    void remove(FaultInjector.FaultStartEvent crash) {
      crashes.remove(crash);
    }

    void clear() {
      crashes.clear();
    }
  }

  /** A crash that is planned for a disk operation, and the number of operations until then. */
  private static final class Countdown {
    final FaultInjector.FaultStartEvent crash;
    long left;

    Countdown(FaultInjector.FaultStartEvent crash, long left) {
      this.crash = crash;
      this.left = left;
    }
  }

  CrashPlan(SimulatedNode node, FaultInjector injector) {
    this.node = node;
    this.injector = injector;
  }

  Times atTimes() {
    return atTimes;
  }

  /** Adds a crash at the n-th disk operation from now on, in whichever incarnation of the node. */
  void addAtOperation(FaultInjector.FaultStartEvent crash, long nth) {
    atOperations.add(new Countdown(crash, nth));
  }

  /** Counts a disk operation that begins, and strikes if a crash is planned for it. */
  void countOperation(long end, NodeThread thread) {
    if (atOperations.isEmpty()) {
      return;
    }
    List<Countdown> due = new ArrayList<>();
    for (Countdown countdown : atOperations) {
      if (--countdown.left == 0) {
        due.add(countdown);
      }
    }
    atOperations.removeAll(due);
    for (Countdown countdown : due) {
      countdown.crash.strikeAtOperation(node, thread, end);
    }
  }

  /** Strikes if a crash is planned for a time before the end of a disk operation. */
  void strikeUntil(long end, NodeThread thread) {
    FaultInjector.FaultStartEvent next = next(end);
    while (next != null && node.isUp()) {
      atTimes.remove(next);
      thread.advance(next.time());
      next.bringForward(node);
      next = next(end);
    }
  }

  private FaultInjector.@Nullable FaultStartEvent next(long end) {
    FaultInjector.FaultStartEvent nodeCrash = atTimes.next();
    return nodeCrash != null && nodeCrash.time() <= end
        ? nodeCrash
        : injector.crashOfRole(node, end);
  }

  /** Forgets all planned crashes. */
  void clear() {
    atTimes.clear();
    atOperations.clear();
  }
}
