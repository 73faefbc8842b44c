package io.ashlar.testkit.os;

import java.util.List;
import java.util.regex.Pattern;

/** The environment variables from which a JVM takes options in addition to its command line. */
public final class JvmEnvironment {
  private static final List<String> VARIABLES =
      List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");
  private static final Pattern COLLECTOR =
      Pattern.compile("-XX:\\+Use(Serial|Parallel|G1|Z|Shenandoah|Epsilon)GC");

  private JvmEnvironment() {}

  /**
   * Removes the garbage collector from a process's environment if its command selects one, because
   * a JVM does not start with two collectors. All other inherited options stay.
   *
   * @param process a builder whose command and environment are complete
   */
  public static void removeConflictingCollector(ProcessBuilder process) {
    if (process.command().stream().noneMatch(COLLECTOR.asMatchPredicate())) {
      return;
    }
    for (String variable : VARIABLES) {
      process
          .environment()
          .computeIfPresent(variable, (name, options) -> COLLECTOR.matcher(options).replaceAll(""));
    }
  }
}
