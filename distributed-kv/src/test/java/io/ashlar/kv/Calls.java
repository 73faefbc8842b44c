package io.ashlar.kv;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The calls of all clients on a bucket in which the last write wins, and what they must add up to.
 *
 * <p>Each written value is unique. A read may return a value if its write had begun, and if no
 * other write that succeeded lies entirely between the two. (A regular register: L. Lamport, <i>On
 * Interprocess Communication</i>, 1986, for several writers.) A client never reads back in time.
 */
final class Calls {
  static final long NEVER = Long.MAX_VALUE;

  /** A call, and what its client knows about it. */
  static final class Call {
    final int client;
    final String key;
    final boolean write;

    /** What was written or read; null for a deletion, or if there was nothing. */
    @Nullable String value;

    final long start;

    /** When the call succeeded. */
    long end = NEVER;

    /** Whether the client was told that the write has no effect. */
    boolean rejected;

    Call(int client, String key, boolean write, @Nullable String value, long start) {
      this.client = client;
      this.key = key;
      this.write = write;
      this.value = value;
      this.start = start;
    }

    boolean isBefore(Call other) {
      return end < other.start;
    }

    @Override
    public String toString() {
      String outcome = rejected ? " rejected" : end == NEVER ? " uncertain" : "";
      return String.format(
          "client %d %s %s=%s from %.3f s to %.3f s%s",
          client,
          write ? "writes" : "reads",
          key,
          value,
          start / 1e9,
          end == NEVER ? Double.NaN : end / 1e9,
          outcome);
    }
  }

  private final Map<String, List<Call>> byKey = new HashMap<>();

  Call begin(int client, String key, boolean write, @Nullable String value, long now) {
    Call call = new Call(client, key, write, value, now);
    byKey.computeIfAbsent(key, unused -> new ArrayList<>()).add(call);
    return call;
  }

  int size() {
    return byKey.values().stream().mapToInt(List::size).sum();
  }

  long succeeded() {
    return byKey.values().stream().flatMap(List::stream).filter(call -> call.end != NEVER).count();
  }

  /** Returns the first read that breaks a rule, as text, or null. */
  @Nullable String violation() {
    for (List<Call> calls : byKey.values()) {
      List<Call> writes = calls.stream().filter(call -> call.write && !call.rejected).toList();
      List<Call> reads = calls.stream().filter(call -> !call.write && call.end != NEVER).toList();
      for (Call read : reads) {
        String found = staleness(read, writes, calls);
        if (found != null) {
          return found;
        }
      }
      Map<String, Call> byValue = new HashMap<>();
      writes.stream()
          .filter(write -> write.value != null)
          .forEach(write -> byValue.put(write.value, write));
      for (int i = 0; i < reads.size(); i++) {
        Call read = reads.get(i);
        for (Call later : reads.subList(i + 1, reads.size())) {
          String found = read.client == later.client ? regress(read, later, byValue) : null;
          if (found != null) {
            return found;
          }
        }
      }
    }
    return null;
  }

  private static @Nullable String staleness(Call read, List<Call> writes, List<Call> all) {
    Call overwritten = null;
    // Of many deletions, the last one explains most reads.
    for (int i = writes.size() - 1; i >= 0; i--) {
      Call write = writes.get(i);
      if (Objects.equals(write.value, read.value) && write.start < read.end) {
        if (between(write, read, writes) == null) {
          return null;
        }
        overwritten = write;
      }
    }
    if (read.value == null) {
      Call newer = writes.stream().filter(write -> write.isBefore(read)).findFirst().orElse(null);
      return newer == null ? null : "lost write\n  " + newer + "\n  " + read;
    }
    String reason =
        overwritten != null
            ? overwritten + "\n  was overwritten: " + between(overwritten, read, writes)
            : "nobody wrote it, or the writer was told that nothing was written: "
                + all.stream()
                    .filter(call -> call.write && Objects.equals(call.value, read.value))
                    .toList();
    return "old value\n  " + read + "\n  " + reason;
  }

  private static @Nullable Call between(Call write, Call read, List<Call> writes) {
    for (Call other : writes) {
      if (write.isBefore(other) && other.isBefore(read)) {
        return other;
      }
    }
    return null;
  }

  private static @Nullable String regress(Call read, Call later, Map<String, Call> writes) {
    if (!read.isBefore(later) || read.value == null || later.value == null) {
      return null;
    }
    Call newer = writes.get(read.value);
    Call older = writes.get(later.value);
    return newer != null && older != null && older.isBefore(newer)
        ? "back in time\n  " + older + "\n  " + newer + "\n  " + read + "\n  " + later
        : null;
  }
}
