package io.ashlar.logging;

import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * An automaton that finds many patterns in one pass over a text (Aho and Corasick, 1975).
 *
 * <p>Each state stands for a prefix of some pattern, and {@link #START} for the empty one. After
 * each character, the automaton is in the state of the longest prefix with which the text ends. The
 * shorter ones are reached by following {@link #fallback}. Building takes time in proportion to the
 * patterns' total length, and a pass in proportion to the text's length. Immutable.
 */
final class AhoCorasick {
  static final int START = 0;

  /** A state's prefix is its parent's, followed by its symbol. */
  private final int[] parents;

  private final char[] symbols;
  private final int[] fallbacks;

  /** A hash table of the states by parent and symbol, with linear probing. Zero is a free slot. */
  private final int[] table;

  private final int[] patternStates;
  private final int size;

  AhoCorasick(List<String> patterns) {
    int capacity = 1 + patterns.stream().mapToInt(String::length).reduce(0, Math::addExact);
    parents = new int[capacity];
    symbols = new char[capacity];
    fallbacks = new int[capacity];
    table = new int[Math.multiplyExact(Integer.highestOneBit(capacity), 4)];
    patternStates = new int[patterns.size()];

    // All patterns grow together, because a state's fallback needs every shorter prefix.
    int[] longestFirst =
        IntStream.range(0, patterns.size())
            .boxed()
            .sorted(Comparator.comparingInt(pattern -> -patterns.get(pattern).length()))
            .mapToInt(Integer::intValue)
            .toArray();
    int states = 1;
    int maxLength = patterns.isEmpty() ? 0 : patterns.get(longestFirst[0]).length();
    for (int depth = 0; depth < maxLength; depth++) {
      for (int pattern : longestFirst) {
        if (depth >= patterns.get(pattern).length()) {
          break;
        }
        int parent = patternStates[pattern];
        char symbol = patterns.get(pattern).charAt(depth);
        int slot = slotOf(parent, symbol);
        if (table[slot] == START) {
          parents[states] = parent;
          symbols[states] = symbol;
          fallbacks[states] = parent == START ? START : next(fallbacks[parent], symbol);
          table[slot] = states++;
        }
        patternStates[pattern] = table[slot];
      }
    }
    size = states;
  }

  /** Returns the number of states, which are numbered in the order of their lengths. */
  int size() {
    return size;
  }

  /** Returns the state of the whole pattern with an index. */
  int stateOf(int pattern) {
    return patternStates[pattern];
  }

  /** Returns the state of the longest proper suffix of a state's prefix that has one. */
  int fallback(int state) {
    return fallbacks[state];
  }

  /** Returns the state after one more character. */
  int next(int state, char symbol) {
    for (int from = state; ; from = fallbacks[from]) {
      int child = table[slotOf(from, symbol)];
      if (child != START || from == START) {
        return child;
      }
    }
  }

  /** Returns the slot that holds a state's child, or the free one in which it belongs. */
  private int slotOf(int parent, char symbol) {
    int mask = table.length - 1;
    int slot = (int) ((((long) parent << 16 | symbol) * 0x9E3779B97F4A7C15L) >>> 32) & mask;
    while (table[slot] != START
        && (parents[table[slot]] != parent || symbols[table[slot]] != symbol)) {
      slot = (slot + 1) & mask;
    }
    return slot;
  }
}
