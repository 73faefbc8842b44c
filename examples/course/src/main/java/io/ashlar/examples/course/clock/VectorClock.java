package io.ashlar.examples.course.clock;

import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A counter for each node, which tells whether one event can have caused another. Immutable.
 *
 * <pre>{@code
 * VectorClock first = VectorClock.empty().increment("ada");
 * VectorClock byBob = first.increment("bob");
 * VectorClock byCyd = first.increment("cyd");
 * first.compareWith(byBob);  // BEFORE
 * byBob.compareWith(byCyd);  // CONCURRENT
 * byBob.merge(byCyd);        // {ada=1, bob=1, cyd=1}
 * }</pre>
 *
 * <p>A node increments its own counter for each event, sends its clock with each message, and
 * merges the clocks that it receives. An event happened before another one if none of its counters
 * is greater and at least one is less. If each clock has a greater counter, the events are
 * concurrent.
 *
 * <p>Ashlar's key-value store keeps dotted version vectors, which do the same for the values of a
 * key and do not grow with the number of clients.
 *
 * <p>C. Fidge, <i>Timestamps in Message-Passing Systems That Preserve the Partial Ordering</i>,
 * 1988; F. Mattern, <i>Virtual Time and Global States of Distributed Systems</i>, 1989.
 */
public final class VectorClock {
  private static final VectorClock EMPTY = new VectorClock(new TreeMap<>());

  /** The relation of one clock to another. */
  public enum Order {
    /** The event happened before the other one. */
    BEFORE,
    /** The clocks are the same. */
    EQUAL,
    /** The event happened after the other one. */
    AFTER,
    /** Neither event happened before the other. */
    CONCURRENT
  }

  /** Counters above 0. */
  private final SortedMap<String, Long> counters;

  private VectorClock(SortedMap<String, Long> counters) {
    this.counters = counters;
  }

  /**
   * Returns the clock before any event.
   *
   * @return a clock whose counters are all 0
   */
  public static VectorClock empty() {
    return EMPTY;
  }

  /**
   * Returns the counter of a node.
   *
   * @param node the name of the node
   * @return 0 if the node is unknown
   */
  public long get(String node) {
    return counters.getOrDefault(node, 0L);
  }

  /**
   * Returns all counters above 0.
   *
   * @return an unmodifiable map, sorted by name
   */
  public Map<String, Long> counters() {
    return Collections.unmodifiableSortedMap(counters);
  }

  /**
   * Returns the clock after an event of a node.
   *
   * @param node the name of the node
   * @return a clock in which the node's counter is greater by one
   * @throws ArithmeticException if the counter would exceed {@link Long#MAX_VALUE}
   */
  public VectorClock increment(String node) {
    Objects.requireNonNull(node, "node");
    SortedMap<String, Long> next = new TreeMap<>(counters);
    next.put(node, Math.incrementExact(get(node)));
    return new VectorClock(next);
  }

  /**
   * Returns the least clock that includes all events of two clocks.
   *
   * @param other the other clock
   * @return a clock with the greater counter of each node
   */
  public VectorClock merge(VectorClock other) {
    SortedMap<String, Long> merged = new TreeMap<>(counters);
    other.counters.forEach((node, counter) -> merged.merge(node, counter, Math::max));
    return new VectorClock(merged);
  }

  /**
   * Compares this clock with another one.
   *
   * @param other the other clock
   * @return the relation of this clock to the other
   */
  public Order compareWith(VectorClock other) {
    boolean covered = isCoveredBy(other);
    boolean covers = other.isCoveredBy(this);
    if (covered) {
      return covers ? Order.EQUAL : Order.BEFORE;
    }
    return covers ? Order.AFTER : Order.CONCURRENT;
  }

  private boolean isCoveredBy(VectorClock other) {
    return counters.entrySet().stream()
        .allMatch(entry -> entry.getValue() <= other.get(entry.getKey()));
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof VectorClock that && counters.equals(that.counters);
  }

  @Override
  public int hashCode() {
    return counters.hashCode();
  }

  @Override
  public String toString() {
    return counters.toString();
  }
}
