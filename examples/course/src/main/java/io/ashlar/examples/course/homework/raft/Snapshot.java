package io.ashlar.examples.course.homework.raft;

import java.util.Map;

/**
 * The contents of the state machine after it has applied a prefix of the log.
 *
 * @param index the index of the last entry of that prefix, the paper's lastIncludedIndex
 * @param term the term of that entry
 */
public record Snapshot(int index, long term, Map<String, String> state) {
  /** The snapshot of a log that has never been compacted. */
  public static final Snapshot EMPTY = new Snapshot(0, 0, Map.of());

  public Snapshot {
    state = Map.copyOf(state);
  }
}
