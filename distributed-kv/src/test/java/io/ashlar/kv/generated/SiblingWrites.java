package io.ashlar.kv.generated;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The writes of all clients on a bucket that keeps siblings. No write that succeeded may be lost
 * unless a writer that had read it replaced it, and what was replaced must not return.
 */
final class SiblingWrites {
  /** A write, and what its author had read. Without a value, it is a deletion. */
  static final class Write {
    final @Nullable String value;
    final Set<String> seen;
    final long start;

    /** When the write succeeded. */
    long end = Calls.NEVER;

    boolean rejected;

    Write(@Nullable String value, Set<String> seen, long start) {
      this.value = value;
      this.seen = seen;
      this.start = start;
    }

    @Override
    public String toString() {
      String outcome = rejected ? " rejected" : end == Calls.NEVER ? " uncertain" : "";
      return String.format(
          "%s over %s from %.3f s to %.3f s%s",
          value == null ? "deletion" : value,
          seen,
          start / 1e9,
          end == Calls.NEVER ? Double.NaN : end / 1e9,
          outcome);
    }
  }

  /** The writes of one key. */
  private static final class History {
    /** The values that must be there once their writes have succeeded. */
    final Map<String, Write> current = new LinkedHashMap<>();

    final Map<String, Write> byValue = new HashMap<>();

    /** The writes that replace each value. */
    final Map<String, List<Write>> replacements = new HashMap<>();

    List<Write> replacements(String value) {
      return replacements.getOrDefault(value, List.of());
    }

    /** Returns whether a value need not be there, whatever else succeeds. */
    boolean isOver(String value, Write write) {
      return write.rejected
          || replacements(value).stream().anyMatch(other -> other.end != Calls.NEVER);
    }
  }

  private final Map<String, History> byKey = new HashMap<>();

  Write begin(String key, @Nullable String value, List<String> seen, long now) {
    Write write = new Write(value, new HashSet<>(seen), now);
    History history = byKey.computeIfAbsent(key, unused -> new History());
    for (String replaced : write.seen) {
      history.replacements.computeIfAbsent(replaced, unused -> new ArrayList<>()).add(write);
    }
    if (value != null) {
      history.byValue.put(value, write);
      history.current.put(value, write);
    }
    return write;
  }

  /** Returns what is wrong with the values that a read has returned, or null. */
  @Nullable String violation(String key, List<String> read, long start) {
    History history = byKey.getOrDefault(key, new History());
    for (String returned : read) {
      Write author = history.byValue.get(returned);
      if (author != null && author.rejected) {
        return "rejected value of " + key + " exists: " + author;
      }
      for (Write write : history.replacements(returned)) {
        if (write.end < start) {
          return "returned value of " + key + ": " + returned + " was replaced by " + write;
        }
      }
    }
    history.current.entrySet().removeIf(entry -> history.isOver(entry.getKey(), entry.getValue()));
    for (Map.Entry<String, Write> entry : history.current.entrySet()) {
      String value = entry.getKey();
      if (entry.getValue().end < start
          && !read.contains(value)
          && history.replacements(value).stream().allMatch(other -> other.rejected)) {
        return "lost write of " + key + ": " + entry.getValue() + "; left are " + read;
      }
    }
    return null;
  }
}
