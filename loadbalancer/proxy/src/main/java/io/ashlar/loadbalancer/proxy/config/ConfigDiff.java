package io.ashlar.loadbalancer.proxy.config;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Compares two configurations. */
public final class ConfigDiff {
  private static final Pattern NEEDS_RESTART =
      Pattern.compile("listen\\[\\d+]\\.address|admin|metrics|threads|transport|accessLog");

  private ConfigDiff() {}

  /**
   * Returns the changes, a line for each. Secrets and the values in routes are not shown.
   *
   * @throws IllegalArgumentException if one of the changes needs a restart
   */
  public static List<String> between(Settings current, Settings next) {
    Set<String> changes = new LinkedHashSet<>();
    Set<String> options = new LinkedHashSet<>(next.values().keySet());
    options.addAll(current.values().keySet());
    for (String option : options) {
      List<String> before = current.values().getOrDefault(option, List.of());
      List<String> after = next.values().getOrDefault(option, List.of());
      if (before.equals(after) || option.equals("warmUp")) {
        continue;
      }
      if (NEEDS_RESTART.matcher(option).matches()) {
        throw new IllegalArgumentException(
            option + " needs a restart to change from " + format(before));
      }
      if (option.startsWith("routes")) {
        changes.add("routes have changed");
        continue;
      }
      Optional<String> added = clusterOnlyIn(next, current, option);
      Optional<String> removed = clusterOnlyIn(current, next, option);
      if (added.isPresent() || removed.isPresent()) {
        changes.add(
            added
                .map(name -> name + " is new")
                .orElseGet(() -> removed.orElseThrow() + " is removed"));

      } else if (option.endsWith(".secret") || option.equals("adminToken")) {
        changes.add(option + " has changed");
      } else {
        changes.add(option + ": " + format(after) + " instead of " + format(before));
      }
    }
    return List.copyOf(changes);
  }

  private static Optional<String> clusterOnlyIn(Settings one, Settings other, String option) {
    return one.clusters().keySet().stream()
        .filter(name -> !other.clusters().containsKey(name))
        .map(name -> "clusters." + name)
        .filter(path -> option.startsWith(path + "."))
        .findFirst();
  }

  private static String format(List<String> values) {
    return values.isEmpty() ? Values.NONE : String.join(", ", values);
  }
}
