package io.ashlar.testkit.simulation;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One thread of a simulated node.
 *
 * <p>A thread runs one event at a time. While it waits for the disk, its later events wait in
 * order; other nodes, and other threads of this node, continue. Java code cannot be stopped in the
 * middle of an event, so there are two ways to give it a duration:
 *
 * <ul>
 *   <li>The <b>main thread</b> runs an event immediately. Each disk operation moves the
 *       simulation's time forward within the event, and the thread is busy until then. The node
 *       does nothing else meanwhile, so no other event can notice that the rest of the code ran
 *       early. A crash that is planned for this time strikes within the operation.
 *   <li>A <b>background thread</b> runs alongside the main thread, which must not see the results
 *       of a task before its time. So a task waits for a random time first, and runs at its end;
 *       its first {@code force} takes no further time. A crash in between loses the task and
 *       everything that it was to make durable.
 * </ul>
 */
final class NodeThread {
  /** How long a background thread takes to wake up: a few microseconds, sometimes many. */
  private static final Latency WAKE_UP =
      Latency.exponential(Duration.ofNanos(5_000), Duration.ofNanos(50_000));

  private final Simulation simulation;
  private final SimulatedNode node;
  private final @Nullable TimeKeyedRandom durations;
  private final ArrayDeque<Event> waiting = new ArrayDeque<>();
  private final Wake wake = new Wake();
  private boolean wakeScheduled;

  /** Whether the running task's initial delay includes a {@code force} that it has not yet made. */
  private boolean isForceIncluded;

  private long busyUntil = Long.MIN_VALUE;
  private boolean ahead;

  /**
   * Creates an idle thread.
   *
   * @param durations samples the durations of a background thread's tasks; null for the main thread
   */
  NodeThread(Simulation simulation, SimulatedNode node, @Nullable TimeKeyedRandom durations) {
    this.simulation = simulation;
    this.node = node;
    this.durations = durations;
    wake.node = node;
  }

  /** Runs an event that is due, now or as soon as the thread is free. */
  void happen(Event event) {
    if (event == wake) {
      wakeScheduled = false;
      runNext();
    } else if (durations == null && waiting.isEmpty() && busyUntil <= simulation.now()) {
      run(event);
    } else {
      waiting.add(event);
      scheduleWake();
    }
  }

  private void runNext() {
    Event next = waiting.poll();
    while (next != null && next.cancelled) {
      next = waiting.poll();
    }
    try {
      if (next != null) {
        run(next);
      }
    } finally {
      scheduleWake();
    }
  }

  private void run(Event event) {
    ahead = false;
    isForceIncluded = durations != null;
    node.run(this, event);
  }

  private void scheduleWake() {
    if (!wakeScheduled && !waiting.isEmpty()) {
      wakeScheduled = true;
      long free = Math.max(simulation.now(), busyUntil);
      simulation.schedule(free + (durations == null ? 0 : duration(durations)), wake);
    }
  }

  private long duration(TimeKeyedRandom random) {
    long nanos = WAKE_UP.nanos(random.at(simulation.now()));
    if (node.hasObservedDisk()) {
      nanos += simulation.diskTime().nanos(random.at(simulation.now()));
    }
    return Durations.clamp(nanos);
  }

  /** Returns true for a background task's first {@code force}, whose time has already passed. */
  boolean tryUseIncludedForce() {
    boolean wasIncluded = isForceIncluded;
    isForceIncluded = false;
    return wasIncluded;
  }

  /** Moves the simulation's time forward within the running event. */
  void advance(long time) {
    if (time > simulation.now()) {
      simulation.advance(time);
      busyUntil = time;
      ahead = true;
    }
  }

  /** Whether the running event has moved the time forward, past events of other nodes. */
  boolean isAhead() {
    return ahead;
  }

  /** Cancels the waiting events that match. */
  void cancelIf(Predicate<Event> condition) {
    for (Event event : waiting) {
      if (!event.cancelled && condition.test(event)) {
        event.cancelled = true;
      }
    }
  }

  /** Ends the thread with its process; returns the events that waited for it. */
  List<Event> die() {
    List<Event> dropped = List.copyOf(waiting);
    waiting.clear();
    busyUntil = Long.MIN_VALUE;
    return dropped;
  }

  /** The event that fires when the thread is free to run its next waiting event. */
  private final class Wake extends Event {
    @Override
    NodeThread thread() {
      return NodeThread.this;
    }

    @Override
    public void run() {
      throw new AssertionError("the thread runs the event that waits, not this one");
    }
  }
}
