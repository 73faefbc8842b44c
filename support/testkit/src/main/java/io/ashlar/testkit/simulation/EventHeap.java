package io.ashlar.testkit.simulation;

import java.util.Arrays;

/**
 * Events ordered by time and, at one instant, by a sequence number.
 *
 * <p>A 4-ary heap over three parallel arrays. Compared with {@code PriorityQueue} of event objects
 * it compares primitive keys without touching the events, has half the depth of a binary heap, and
 * allocates nothing for an event. Adding and removing take {@code O(log n)}.
 */
final class EventHeap {
  /** The base-2 logarithm of the number of children per node. */
  private static final int ARITY_SHIFT = 2;

  private long[] times = new long[64];
  private long[] sequences = new long[64];
  private Event[] events = new Event[64];
  private int size;

  int size() {
    return size;
  }

  Event get(int index) {
    return events[index];
  }

  /** Returns the time of the first event. The heap must not be empty. */
  long firstTime() {
    return times[0];
  }

  /** Returns whether this heap's first event precedes the other heap's first event. */
  boolean isBefore(EventHeap other) {
    return size > 0 && (other.size == 0 || other.isAfter(times[0], sequences[0], 0));
  }

  void add(long time, long sequence, Event event) {
    if (size == times.length) {
      int capacity = size * 2;
      times = Arrays.copyOf(times, capacity);
      sequences = Arrays.copyOf(sequences, capacity);
      events = Arrays.copyOf(events, capacity);
    }
    siftUp(size++, time, sequence, event);
  }

  /** Removes and returns the first event. The heap must not be empty. */
  Event remove() {
    Event first = events[0];
    int last = --size;
    Event moved = events[last];
    events[last] = null;
    if (last > 0) {
      siftDown(0, times[last], sequences[last], moved);
    }
    return first;
  }

  /** Removes all cancelled events, and returns how many there were. */
  int removeCancelled() {
    int kept = 0;
    for (int i = 0; i < size; i++) {
      if (!events[i].cancelled) {
        times[kept] = times[i];
        sequences[kept] = sequences[i];
        events[kept++] = events[i];
      }
    }
    int removed = size - kept;
    Arrays.fill(events, kept, size, null);
    size = kept;
    heapify();
    return removed;
  }

  /** Recomputes the times of a node's timers. */
  void reschedule(SimulatedNode node) {
    for (int i = 0; i < size; i++) {
      if (events[i] instanceof TimerEvent timer && timer.node == node) {
        times[i] = timer.dueTime();
      }
    }
    heapify();
  }

  private void heapify() {
    for (int i = (size - 2) >> ARITY_SHIFT; i >= 0 && size > 1; i--) {
      siftDown(i, times[i], sequences[i], events[i]);
    }
  }

  private void siftUp(int start, long time, long sequence, Event event) {
    int hole = start;
    while (hole > 0) {
      int parent = (hole - 1) >> ARITY_SHIFT;
      if (!isAfter(time, sequence, parent)) {
        break;
      }
      move(parent, hole);
      hole = parent;
    }
    put(hole, time, sequence, event);
  }

  private void siftDown(int start, long time, long sequence, Event event) {
    int hole = start;
    while (true) {
      int child = (hole << ARITY_SHIFT) + 1;
      if (child >= size) {
        break;
      }
      int least = child;
      int end = Math.min(child + (1 << ARITY_SHIFT), size);
      for (int i = child + 1; i < end; i++) {
        if (isAfter(times[i], sequences[i], least)) {
          least = i;
        }
      }
      if (isAfter(time, sequence, least)) {
        break;
      }
      move(least, hole);
      hole = least;
    }
    put(hole, time, sequence, event);
  }

  /** Returns whether the event at an index comes after the given key. */
  private boolean isAfter(long time, long sequence, int index) {
    return time < times[index] || (time == times[index] && sequence < sequences[index]);
  }

  private void move(int from, int to) {
    times[to] = times[from];
    sequences[to] = sequences[from];
    events[to] = events[from];
  }

  private void put(int index, long time, long sequence, Event event) {
    times[index] = time;
    sequences[index] = sequence;
    events[index] = event;
  }
}
