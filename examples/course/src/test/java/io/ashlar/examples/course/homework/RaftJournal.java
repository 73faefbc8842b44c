package io.ashlar.examples.course.homework;

import io.ashlar.examples.course.homework.raft.Message;
import io.ashlar.examples.course.homework.raft.Role;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/** The events and the states of one member over time, for failure messages and drawings. */
final class RaftJournal {
  static final String HEARTBEAT_TIMEOUT = "heartbeat timeout";
  private static final int LINES_SHOWN = 10;

  /** A member's state. The role is null while the member is down. */
  record State(Role role, long term, boolean isCutOff) {}

  /** A state, and the time at which the member entered it. */
  record Period(long startMillis, State state) {}

  /** An event. The message and the peer are null unless it concerns a message. */
  private record Event(long millis, String action, Message message, String peer) {
    String text() {
      return message == null ? action : action + " " + message;
    }

    boolean isLike(Event other) {
      return action.equals(other.action) && Objects.equals(message, other.message);
    }

    boolean continues(Event earlier) {
      return isLike(earlier) || (isRoutine() && earlier.isRoutine());
    }

    boolean isRoutine() {
      return action.equals(HEARTBEAT_TIMEOUT)
          || message instanceof Message.AppendEntries
          || message instanceof Message.AppendReply;
    }
  }

  private final LongSupplier clock;
  private final List<Event> events = new ArrayList<>();
  private final List<Period> periods = new ArrayList<>();

  RaftJournal(LongSupplier millis) {
    this.clock = millis;
  }

  void add(String action) {
    add(action, null, null);
  }

  void add(String action, Message message, String peer) {
    events.add(new Event(clock.getAsLong(), action, message, peer));
  }

  /** Records the member's current state, which may be unchanged. */
  void observe(State state) {
    State before = periods.isEmpty() ? null : periods.getLast().state();
    if (state.equals(before)) {
      return;
    }
    periods.add(new Period(clock.getAsLong(), state));
    if (state.role() != null
        && (before == null || state.role() != before.role() || state.term() != before.term())) {
      add("is now " + state.role() + " in term " + state.term());
    }
  }

  List<Period> periods() {
    return periods;
  }

  /**
   * Returns the last events, one on each line. Equal events share the line of the latest one if
   * only routine events separate them, because heartbeats would otherwise hide everything else.
   */
  String lastEvents() {
    Deque<String> lines = new ArrayDeque<>();
    List<Event> remaining = new ArrayList<>(events);
    while (!remaining.isEmpty() && lines.size() < LINES_SHOWN) {
      Event last = remaining.getLast();
      int start = remaining.size() - 1;
      while (start > 0 && last.continues(remaining.get(start - 1))) {
        start--;
      }
      List<Event> tail = remaining.subList(start, remaining.size());
      lines.addFirst(describe(last, tail.stream().filter(last::isLike).toList()));
      tail.removeIf(last::isLike);
    }
    return String.join("", lines);
  }

  private static String describe(Event last, List<Event> equal) {
    String line = String.format(Locale.ROOT, "%7d ms  %s", last.millis(), last.text());
    Set<String> peers = new TreeSet<>();
    if (last.message() != null) {
      equal.forEach(each -> peers.add(each.peer()));
      line += (last.action().equals("sent") ? " to " : " from ") + String.join(", ", peers);
    }
    if (equal.size() > Math.max(1, peers.size())) {
      line += " (" + equal.size() + " times since " + equal.get(0).millis() + " ms)";
    }
    return line + "\n";
  }
}
