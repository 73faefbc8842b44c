package io.ashlar.conventions;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Finds source files that reference each other, directly or through other files. */
final class FileCycles {
  private FileCycles() {}

  /** Returns the largest strongly connected component, by the names of its top-level classes. */
  static Set<String> largest(JavaClasses classes) {
    Map<String, Set<String>> references = new HashMap<>();
    for (JavaClass type : classes) {
      Set<String> targets = references.computeIfAbsent(fileOf(type), file -> new HashSet<>());
      for (Dependency dependency : type.getDirectDependenciesFromSelf()) {
        targets.add(fileOf(dependency.getTargetClass().getBaseComponentType()));
      }
    }
    Map<String, Set<String>> reachable = new HashMap<>();
    references.keySet().forEach(file -> reachable.put(file, reachableFrom(file, references)));
    Set<String> largest = Set.of();
    for (Map.Entry<String, Set<String>> file : reachable.entrySet()) {
      Set<String> cycle = new TreeSet<>(file.getValue());
      cycle.removeIf(other -> !reachable.getOrDefault(other, Set.of()).contains(file.getKey()));
      largest = cycle.size() > largest.size() ? cycle : largest;
    }
    return largest;
  }

  private static String fileOf(JavaClass type) {
    return type.getName().split("\\$", 2)[0];
  }

  private static Set<String> reachableFrom(String file, Map<String, Set<String>> references) {
    Set<String> found = new HashSet<>(Set.of(file));
    Deque<String> open = new ArrayDeque<>(found);
    while (!open.isEmpty()) {
      references.getOrDefault(open.remove(), Set.of()).stream()
          .filter(found::add)
          .forEach(open::add);
    }
    return found;
  }
}
