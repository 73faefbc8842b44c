package io.ashlar.examples.course.homework;

import java.util.ArrayList;
import java.util.List;

/** What has happened to a store. A failure shows the last events that concern its key. */
final class LsmHistory {
  private static final int MAX_EVENTS_SHOWN = 12;

  /** An event, and the key that it has written, or null if it concerns all keys. */
  private record Event(Object description, String key) {}

  private final List<Event> events = new ArrayList<>();

  void add(LsmStep step) {
    events.add(new Event(step, step.key()));
  }

  void add(String description) {
    events.add(new Event(description, null));
  }

  void addAll(LsmHistory earlier) {
    events.addAll(earlier.events);
  }

  boolean contains(LsmStep step) {
    return events.stream().anyMatch(event -> event.description().equals(step));
  }

  /** Tells the history. If it is long, the writes of other keys than this one are only counted. */
  String tell(String key) {
    List<String> lines = new ArrayList<>();
    int skipped = 0;
    for (int i = 0; i < events.size(); i++) {
      Event event = events.get(i);
      boolean isRelevant = event.key() == null || event.key().equals(key) || i == events.size() - 1;
      if (isRelevant || events.size() <= MAX_EVENTS_SHOWN) {
        if (skipped > 0) {
          lines.add(skipped == 1 ? "(another write)" : "(" + skipped + " other writes)");
        }
        lines.add(event.description().toString());
        skipped = 0;
      } else {
        skipped++;
      }
    }
    if (lines.size() > MAX_EVENTS_SHOWN) {
      lines.subList(0, lines.size() - MAX_EVENTS_SHOWN).clear();
      lines.add(0, "...");
    }
    return String.join("\n", lines).indent(2);
  }
}
