package io.ashlar.raft.map;

import java.util.LinkedHashSet;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The waiting polls by their subject, so that a change visits only those that it concerns. They are
 * no part of the replicated state. Confined to the state machine thread.
 *
 * @param <K> the type of the subjects
 * @param <P> the type of the polls
 */
final class Subscribers<K extends Comparable<K>, P> {
  private final NavigableMap<K, Set<P>> polls = new TreeMap<>();

  void add(K subject, P poll) {
    polls.computeIfAbsent(subject, _ -> new LinkedHashSet<>()).add(poll);
  }

  void remove(K subject, P poll) {
    polls.computeIfPresent(subject, (_, set) -> set.remove(poll) && set.isEmpty() ? null : set);
  }

  void forEach(K subject, Consumer<P> action) {
    polls.getOrDefault(subject, Set.of()).forEach(action);
  }

  void forEach(Consumer<P> action) {
    polls.values().forEach(set -> set.forEach(action));
  }

  /** Tests each poll of a subject, and removes those that match. */
  void removeIf(K subject, Predicate<P> filter) {
    polls.computeIfPresent(subject, (_, set) -> set.removeIf(filter) && set.isEmpty() ? null : set);
  }

  /** Returns the greatest subject that is not above the given one, or null. */
  @Nullable K floor(K subject) {
    return polls.floorKey(subject);
  }
}
