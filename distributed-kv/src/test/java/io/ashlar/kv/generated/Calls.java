package io.ashlar.kv.generated;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The calls on a bucket in which the last write wins, and what they must add up to.
 *
 * <p>Each written value is unique. A read may return a value if its write had begun, unless a later
 * write had succeeded before the read. A write is later only by more than the clocks may differ.
 */
final class Calls {
  static final long NEVER = Long.MAX_VALUE;

  /** A call, and what its caller knows about it. */
  static final class Call {
    final boolean write;
    final long start;

    /** What was written or read; null for a deletion, or if there was nothing. */
    @Nullable String value;

    /** When the call succeeded. */
    long end = NEVER;

    /** Whether the caller was told that the write has no effect. */
    boolean rejected;

    Call(boolean write, @Nullable String value, long start) {
      this.write = write;
      this.value = value;
      this.start = start;
    }

    @Override
    public String toString() {
      String outcome = rejected ? "rejected" : end == NEVER ? "unknown" : end / 1e9 + " s";
      return (write ? "write " : "read ") + value + " from " + start / 1e9 + " s to " + outcome;
    }
  }

  private final long marginNanos;
  private final Map<String, List<Call>> byKey = new TreeMap<>();

  Calls(Duration margin) {
    this.marginNanos = margin.toNanos();
  }

  Call begin(String key, boolean write, @Nullable String value, long now) {
    Call call = new Call(write, value, now);
    byKey.computeIfAbsent(key, unused -> new ArrayList<>()).add(call);
    return call;
  }

  /** Returns the first read that no write explains, as a string, or null. */
  @Nullable String violation() {
    for (Map.Entry<String, List<Call>> calls : byKey.entrySet()) {
      List<Call> writes =
          calls.getValue().stream().filter(call -> call.write && !call.rejected).toList();
      for (Call read : calls.getValue()) {
        if (!read.write && read.end != NEVER && !isExplained(read, writes)) {
          return "an old or rejected value of " + calls.getKey() + ": " + read + " after " + writes;
        }
      }
    }
    return null;
  }

  private boolean isExplained(Call read, List<Call> writes) {
    long newest =
        writes.stream()
            .filter(write -> write.end < read.start)
            .mapToLong(write -> write.start)
            .max()
            .orElse(-1);
    return (read.value == null && newest < 0)
        || writes.stream()
            .anyMatch(write ->
                Objects.equals(write.value, read.value)
                    && write.start < read.end
                    && write.end >= newest - marginNanos);
  }
}
