package io.ashlar.resilience.bulkhead;

import io.ashlar.resilience.concurrent.Waits;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The rules of the queue, without threads or clocks: which request gets the next permit, and which
 * ones are rejected. Guarded by the lock of its {@link Bulkhead}.
 *
 * <h2>The next request</h2>
 *
 * Each {@link Criticality} is a <em>class</em> of requests and has its own queue, called a
 * <em>lane</em>. More critical requests go first. But priority alone would starve the others: while
 * there are enough requests of higher classes, lower ones would get nothing. So a class that was
 * passed over {@value #MAX_SKIPS} times gets the next permit. Only the critical class can prevent
 * that: while its oldest request has waited longer than the target delay, or has used half of its
 * allowed wait, no other class goes before it. So all critical requests are served as long as they
 * fit into the capacity.
 *
 * <h2>Rejected requests</h2>
 *
 * The queue first rejects requests whose deadline has passed, and then those that are overdue
 * according to their {@link CoDelQueue}. If the queue is full, it rejects the last request of a
 * lower class. The only request of a class is displaced only by a critical request, because
 * otherwise its class would never be served.
 *
 * <p>Adding and taking are O(1), apart from the requests that are rejected at the same time.
 */
final class AdmissionQueue {
  /** The maximum number of times that a class is skipped, unless a critical request is late. */
  static final int MAX_SKIPS = 15;

  private static final Criticality[] CLASSES = Criticality.values();

  private final int capacity;
  private final long targetNanos;
  private final CoDelQueue[] lanes;
  private final int[] skips = new int[CLASSES.length];
  private int size;

  /** The requests that were admitted or rejected but not yet notified, in order. */
  private final List<Waiter> settled = new ArrayList<>();

  /**
   * Creates an empty queue. With an unlimited target and interval, each class is first in, first
   * out.
   */
  AdmissionQueue(int capacity, long targetNanos, long intervalNanos) {
    this.capacity = capacity;
    this.targetNanos = targetNanos;
    this.lanes = new CoDelQueue[CLASSES.length];
    for (Criticality criticality : CLASSES) {
      lanes[rank(criticality)] =
          new CoDelQueue(
              targetNanos,
              intervalNanos,
              criticality == Criticality.CRITICAL && targetNanos != Waits.UNLIMITED);
    }
  }

  int size() {
    return size;
  }

  boolean isOverloaded(long nowNanos) {
    for (CoDelQueue lane : lanes) {
      if (lane.isStanding(nowNanos)) {
        return true;
      }
    }
    return false;
  }

  private CoDelQueue lane(Criticality criticality) {
    return lanes[rank(criticality)];
  }

  /** Adds a request, or rejects it, or rejects another one in its favor. */
  void offer(Waiter waiter, long nowNanos) {
    shedOverdue(nowNanos);
    if (size >= capacity && !tryMakeRoom(waiter.criticality, nowNanos)) {
      settle(waiter, Waiter.State.REJECTED);
      return;
    }
    lane(waiter.criticality).add(waiter, nowNanos);
    size++;
  }

  private boolean tryMakeRoom(Criticality newcomer, long nowNanos) {
    // Only a critical request may displace the only request of a lower class.
    int minLaneSize = newcomer == Criticality.CRITICAL ? 1 : 2;
    for (int i = 0; i < rank(newcomer); i++) {
      if (lanes[i].size() >= minLaneSize) {
        return tryEvict(lanes[i].last(nowNanos));
      }
    }
    CoDelQueue newcomerLane = lane(newcomer);
    return newcomerLane.isNewestFirst(nowNanos) && tryEvict(newcomerLane.oldest());
  }

  private boolean tryEvict(@Nullable Waiter victim) {
    if (victim == null) {
      return false;
    }
    shed(victim);
    return true;
  }

  /** Admits the next request whose deadline has not passed. Returns false if no request waits. */
  boolean admitNext(long nowNanos) {
    shedOverdue(nowNanos);
    for (int laneIndex = nextLaneIndex(nowNanos);
        laneIndex >= 0;
        laneIndex = nextLaneIndex(nowNanos)) {
      Waiter next = Objects.requireNonNull(lanes[laneIndex].next(nowNanos));
      if (next.isLate(nowNanos)) {
        shed(next);
        continue;
      }
      for (int i = 0; i < laneIndex; i++) {
        skips[i] += lanes[i].size() > 0 ? 1 : 0;
      }
      skips[laneIndex] = 0;
      unlink(next);
      settle(next, Waiter.State.ADMITTED);
      return true;
    }
    return false;
  }

  /** Returns the index of the lane that is served next, or -1 if all lanes are empty. */
  private int nextLaneIndex(long nowNanos) {
    if (!isCriticalLate(nowNanos)) {
      for (int i = 0; i < lanes.length; i++) {
        if (lanes[i].size() > 0 && skips[i] >= MAX_SKIPS) {
          return i;
        }
      }
    }
    int highest = lanes.length - 1;
    while (highest >= 0 && lanes[highest].size() == 0) {
      highest--;
    }
    return highest;
  }

  private boolean isCriticalLate(long nowNanos) {
    Waiter first = lane(Criticality.CRITICAL).oldest();
    return first != null
        && (first.waited(nowNanos) > targetNanos || first.hasUsedHalfOfItsWait(nowNanos));
  }

  /** Rejects requests from the head of each lane that are past their deadline or overdue. */
  private void shedOverdue(long nowNanos) {
    for (CoDelQueue lane : lanes) {
      Waiter oldest = lane.oldest();
      while (oldest != null && (oldest.isLate(nowNanos) || lane.overdue(nowNanos) != null)) {
        shed(oldest);
        oldest = lane.oldest();
      }
    }
  }

  /** Removes a request whose caller has given up. */
  void leave(Waiter waiter) {
    unlink(waiter);
    waiter.settle(Waiter.State.LEFT);
  }

  private void shed(Waiter waiter) {
    unlink(waiter);
    settle(waiter, Waiter.State.REJECTED);
  }

  private void settle(Waiter waiter, Waiter.State state) {
    waiter.settle(state);
    settled.add(waiter);
  }

  private void unlink(Waiter waiter) {
    CoDelQueue lane = lane(waiter.criticality);
    lane.remove(waiter);
    if (lane.size() == 0) {
      skips[rank(waiter.criticality)] = 0;
    }
    size--;
  }

  /** Returns the requests that must be notified, in order, and forgets them. */
  List<Waiter> takeSettled() {
    List<Waiter> taken = List.copyOf(settled);
    settled.clear();
    return taken;
  }

  /**
   * Returns the lane index. The ordinal is safe to use, because the constants are declared in order
   * of importance and it is never persisted.
   */
  @SuppressWarnings("EnumOrdinal")
  private static int rank(Criticality value) {
    return value.ordinal();
  }
}
