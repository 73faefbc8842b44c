package io.ashlar.coordination.paxos;

import io.ashlar.coordination.paxos.Message.Vote;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The view from outside. A value is <i>chosen</i> when a majority has voted for it in one ballot,
 * whether or not any node knows that. The audit fails as soon as a slot has two.
 */
final class Audit {
  private final Map<Vote, Set<Integer>> voters = new HashMap<>();
  final SortedMap<Integer, Long> chosen = new TreeMap<>();
  int ballots;

  /** Messages between different nodes. */
  int messages;

  void voted(int acceptor, Vote vote) {
    Set<Integer> all = voters.computeIfAbsent(vote, any -> new HashSet<>());
    all.add(acceptor);
    if (all.size() >= Node.MAJORITY) {
      long first = chosen.computeIfAbsent(vote.slot(), slot -> vote.value());
      if (first != vote.value()) {
        throw new AssertionError(
            "two values are chosen in slot " + vote.slot() + ": " + first + " and " + vote.value());
      }
    }
  }

  void learned(int slot, long value) {
    if (!Long.valueOf(value).equals(chosen.get(slot))) {
      throw new AssertionError(
          "two values: "
              + value
              + " is learned in slot "
              + slot
              + ", and "
              + chosen.get(slot)
              + " is chosen");
    }
  }
}
