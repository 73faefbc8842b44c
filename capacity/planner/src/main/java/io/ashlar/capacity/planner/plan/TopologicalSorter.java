package io.ashlar.capacity.planner.plan;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Sorts entries so that each follows its operands, without recursion. */
final class TopologicalSorter {
  private TopologicalSorter() {}

  private record Visit(Entry entry, Iterator<String> operands) {}

  /**
   * Returns the entries in topological order. Unknown names are left to the evaluator.
   *
   * @throws InputFileException if formulas form a cycle
   */
  static List<Entry> of(String file, Map<String, Entry> entries) {
    Map<String, Entry> done = new LinkedHashMap<>();
    Set<String> path = new LinkedHashSet<>();
    Deque<Visit> visits = new ArrayDeque<>();
    for (Entry root : entries.values()) {
      path.add(root.name());
      visits.push(new Visit(root, root.operands().iterator()));
      while (!visits.isEmpty()) {
        Visit visit = visits.element();
        if (!visit.operands().hasNext()) {
          visits.pop();
          path.remove(visit.entry().name());
          done.putIfAbsent(visit.entry().name(), visit.entry());
          continue;
        }
        Entry next = entries.get(visit.operands().next());
        if (next != null && !done.containsKey(next.name())) {
          if (!path.add(next.name())) {
            List<String> cycle =
                path.stream().dropWhile(name -> !name.equals(next.name())).toList();
            throw next.error(
                file,
                "the formulas form a cycle: " + String.join(" -> ", cycle) + " -> " + next.name());
          }
          visits.push(new Visit(next, next.operands().iterator()));
        }
      }
    }
    return List.copyOf(done.values());
  }
}
