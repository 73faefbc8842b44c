package io.ashlar.resilience.shedding;

import org.jspecify.annotations.Nullable;

/**
 * The rules of the queue, without threads or clocks: which request gets the next permit, and which
 * ones are rejected. Guarded by the lock of its {@link LoadShedder}.
 *
 * <h2>The next request</h2>
 *
 * More critical requests go first. But priority alone would starve the others: while there are
 * enough requests of higher classes, lower ones would get nothing. So a class that was passed over
 * {@value #MAX_SKIPS} times gets the next permit. Only the critical class can prevent that: while
 * its oldest request has waited longer than the target, no other class goes before it. So all
 * critical requests are served as long as they fit into the capacity.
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
  /** How often a class is passed over at most while no critical request is late. */
  static final int MAX_SKIPS = 15;

  private static final Criticality[] CLASSES = Criticality.values();
  private static final int REASONS = ShedReason.values().length;

  private final int capacity;
  private final long targetNanos;
  private final CoDelQueue[] lanes;
  private final int[] passedOver = new int[CLASSES.length];
  private final long[] shed = new long[CLASSES.length * REASONS];
  private int size;

  /** A lower bound of all deadlines. Meaningless while no request waits. */
  private long nextDeadline;

  /** Requests that must be notified of their outcome, in order; linked by {@link Waiter#newer}. */
  private @Nullable Waiter firstSettled;

  private @Nullable Waiter lastSettled;

  AdmissionQueue(int capacity, long targetNanos, long intervalNanos) {
    this.capacity = capacity;
    this.targetNanos = targetNanos;
    this.lanes = new CoDelQueue[CLASSES.length];
    for (Criticality criticality : CLASSES) {
      lanes[rank(criticality)] =
          new CoDelQueue(targetNanos, intervalNanos, criticality == Criticality.CRITICAL);
    }
  }

  int size() {
    return size;
  }

  int size(Criticality criticality) {
    return lane(criticality).size();
  }

  long shed(Criticality criticality, ShedReason reason) {
    return shed[index(criticality, reason)];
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
    tidy(nowNanos);
    if (waiter.isLate(nowNanos)) {
      settleShed(waiter, ShedReason.DEADLINE_PASSED);
      return;
    }
    if (size >= capacity && !makeRoom(waiter.criticality, nowNanos)) {
      settleShed(waiter, ShedReason.QUEUE_FULL);
      return;
    }
    if (size == 0 || waiter.deadlineNanos - nextDeadline < 0) {
      nextDeadline = waiter.deadlineNanos;
    }
    lane(waiter.criticality).add(waiter, nowNanos);
    size++;
  }

  private boolean makeRoom(Criticality newcomer, long nowNanos) {
    int fewest = newcomer == Criticality.CRITICAL ? 1 : 2;
    for (int i = 0; i < rank(newcomer); i++) {
      if (lanes[i].size() >= fewest) {
        return evict(lanes[i].last(nowNanos));
      }
    }
    CoDelQueue own = lane(newcomer);
    return own.isNewestFirst(nowNanos) && evict(own.oldest());
  }

  private boolean evict(@Nullable Waiter victim) {
    if (victim == null) {
      return false;
    }
    shed(victim, ShedReason.QUEUE_FULL);
    return true;
  }

  /** Removes the request that gets the next permit; null if no request waits. */
  @Nullable Waiter poll(long nowNanos) {
    tidy(nowNanos);
    int turn = turn(nowNanos);
    if (turn < 0) {
      return null;
    }
    for (int i = 0; i < turn; i++) {
      if (lanes[i].size() > 0) {
        passedOver[i]++;
      }
    }
    passedOver[turn] = 0;
    Waiter next = lanes[turn].next(nowNanos);
    if (next != null) {
      unlink(next);
      next.settle(Waiter.State.ADMITTED);
      addSettled(next);
    }
    return next;
  }

  /** Returns the number of the class that is served next, or -1. */
  private int turn(long nowNanos) {
    if (!isCriticalLate(nowNanos)) {
      for (int i = 0; i < lanes.length; i++) {
        if (lanes[i].size() > 0 && passedOver[i] >= MAX_SKIPS) {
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

  /** Rejects the requests that must not wait any longer. */
  void tidy(long nowNanos) {
    if (size > 0 && nowNanos - nextDeadline >= 0) {
      rejectLate(nowNanos);
    }
    for (CoDelQueue lane : lanes) {
      Waiter overdue = lane.overdue(nowNanos);
      while (overdue != null) {
        shed(overdue, ShedReason.QUEUED_TOO_LONG);
        overdue = lane.overdue(nowNanos);
      }
    }
  }

  private void rejectLate(long nowNanos) {
    long next = nowNanos + Long.MAX_VALUE / 2;
    for (CoDelQueue lane : lanes) {
      Waiter waiter = lane.oldest();
      while (waiter != null) {
        Waiter following = waiter.newer;
        if (waiter.isLate(nowNanos)) {
          shed(waiter, ShedReason.DEADLINE_PASSED);
        } else if (waiter.deadlineNanos - next < 0) {
          next = waiter.deadlineNanos;
        }
        waiter = following;
      }
    }
    nextDeadline = next;
  }

  /** Removes a request whose caller has given up. */
  void leave(Waiter waiter) {
    unlink(waiter);
    waiter.settle(Waiter.State.LEFT);
  }

  /** Removes a request that has waited as long as its caller allows. */
  void leaveLate(Waiter waiter) {
    unlink(waiter);
    waiter.shed(ShedReason.DEADLINE_PASSED);
    shed[index(waiter.criticality, ShedReason.DEADLINE_PASSED)]++;
  }

  private void shed(Waiter waiter, ShedReason reason) {
    unlink(waiter);
    settleShed(waiter, reason);
  }

  private void settleShed(Waiter waiter, ShedReason reason) {
    shed[index(waiter.criticality, reason)]++;
    waiter.shed(reason);
    addSettled(waiter);
  }

  private void unlink(Waiter waiter) {
    CoDelQueue lane = lane(waiter.criticality);
    lane.remove(waiter);
    if (lane.size() == 0) {
      passedOver[rank(waiter.criticality)] = 0;
    }
    size--;
  }

  private void addSettled(Waiter waiter) {
    Waiter last = lastSettled;
    if (last == null) {
      firstSettled = waiter;
    } else {
      last.newer = waiter;
    }
    lastSettled = waiter;
  }

  /** Returns the requests that must be notified, in order, and forgets them. */
  @Nullable Waiter takeSettled() {
    Waiter first = firstSettled;
    firstSettled = null;
    lastSettled = null;
    return first;
  }

  /** The order of declaration is the order of importance, and nothing is stored. */
  @SuppressWarnings("EnumOrdinal")
  private static int rank(Enum<?> value) {
    return value.ordinal();
  }

  private static int index(Criticality criticality, ShedReason reason) {
    return rank(criticality) * REASONS + rank(reason);
  }
}
