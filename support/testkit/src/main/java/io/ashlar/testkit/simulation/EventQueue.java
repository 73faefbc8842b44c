package io.ashlar.testkit.simulation;

import java.util.function.Predicate;

/**
 * The events to come, ordered by time and, at one instant, by the order in which they were added.
 *
 * <p>The sequence number is needed because a heap is not stable, and two events at one instant
 * would otherwise run in an order that depends on what else is in the heap.
 *
 * <p>There are two heaps. Most events are messages and ticks, which happen soon after they were
 * added. In a single heap, each of them would have to sift past the many faults that are planned
 * for the whole run.
 *
 * <p>Cancelled events stay in place until they are polled, or until they are more than half of the
 * queue; then all of them are removed in one pass. That makes cancelling amortised {@code O(1)} and
 * bounds the memory of a protocol that resets a long timer with each message.
 */
final class EventQueue {
  /** The time of an event that cannot become due at present, such as a stopped clock's timer. */
  static final long NEVER = Long.MAX_VALUE;

  private static final long SOON_NANOS = 100_000_000;

  /** Up to this many cancelled events are not worth a pass over the heaps. */
  private static final int PURGE_THRESHOLD = 64;

  /** The events that were less than {@link #SOON_NANOS} ahead when they were added. */
  private final EventHeap soon = new EventHeap();

  private final EventHeap later = new EventHeap();
  private long nextSequence;
  private long now;
  private int cancelled;

  int size() {
    return soon.size() + later.size();
  }

  /**
   * The time of the first event that was not cancelled, {@link #NEVER} if there is none. Forgets
   * the cancelled ones before it.
   */
  long firstTime() {
    EventHeap first = first();
    while (first.size() > 0 && first.get(0).cancelled) {
      first.remove();
      cancelled--;
      first = first();
    }
    return first.size() == 0 ? NEVER : first.firstTime();
  }

  private EventHeap first() {
    return later.isBefore(soon) ? later : soon;
  }

  void add(long time, Event event) {
    (time - now < SOON_NANOS ? soon : later).add(time, nextSequence++, event);
  }

  /** Removes and returns the first event. The queue must not be empty. */
  Event poll() {
    EventHeap heap = first();
    now = heap.firstTime();
    Event first = heap.remove();
    if (first.cancelled) {
      cancelled--;
    }
    return first;
  }

  /** Counts an event in the queue that was cancelled. */
  void countCancelled() {
    cancelled++;
    if (cancelled > PURGE_THRESHOLD && cancelled > size() / 2) {
      soon.removeCancelled();
      later.removeCancelled();
      cancelled = 0;
    }
  }

  /** Cancels every event that matches. */
  void cancelIf(Predicate<Event> condition) {
    cancelIf(condition, soon);
    cancelIf(condition, later);
  }

  private void cancelIf(Predicate<Event> condition, EventHeap heap) {
    boolean found = false;
    for (int i = 0; i < heap.size(); i++) {
      Event event = heap.get(i);
      if (!event.cancelled && condition.test(event)) {
        event.cancelled = true;
        cancelled++;
        found = true;
      }
    }
    if (found) {
      cancelled -= heap.removeCancelled();
    }
  }

  /** Recomputes the times of a node's timers after its clock was changed. */
  void reschedule(SimulatedNode node) {
    soon.reschedule(node);
    later.reschedule(node);
  }
}
