package io.ashlar.capacity.planner.plan;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Finds inputs that nothing uses. */
public final class Warnings {
  private Warnings() {}

  /** {@return the warnings in file order, each as {@code file:line: message}} */
  public static List<String> of(Plan plan) {
    Set<String> used = new HashSet<>(plan.heading().timeline().limits().values());
    for (Value value : plan.values().values()) {
      used.addAll(value.entry().operands());
      used.add(value.entry().growth());
    }
    List<String> warnings = new ArrayList<>();
    for (Value value : plan.values().values()) {
      Entry entry = value.entry();
      String place = plan.heading().file() + ":" + entry.line() + ": ";
      if (entry.isInput() && !entry.isContext() && !used.contains(entry.name())) {
        warnings.add(
            "%sno result uses %s: use it, delete it, or mark it with `context: true`"
                .formatted(place, entry.name()));
      }
    }
    return List.copyOf(warnings);
  }
}
