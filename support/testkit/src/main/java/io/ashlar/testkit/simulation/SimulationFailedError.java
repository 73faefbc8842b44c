package io.ashlar.testkit.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Thrown when a scenario fails. It contains the smallest failing fault schedule that was found. */
public final class SimulationFailedError extends AssertionError {
  private static final long serialVersionUID = 1L;

  /**
   * We keep both ends of a long message: it names the failure first, and often the evidence last.
   */
  private static final int FIRST_LINES = 3;

  private static final int LAST_LINES = 6;
  private static final int WIDTH = 110;
  private static final Pattern OWN_PACKAGE = Pattern.compile("^io\\.ashlar\\.testkit\\.\\w+\\.");

  private final transient FailingSchedule schedule;

  SimulationFailedError(String introduction, FailingSchedule schedule, Throwable cause) {
    super(introduction + shorten(cause) + "\n" + schedule, cause);
    this.schedule = schedule;
  }

  /**
   * Returns the first and last lines of the failure's message, so that the report fits on a page.
   */
  private static String shorten(Throwable cause) {
    List<String> lines =
        new ArrayList<>(OWN_PACKAGE.matcher(cause.toString()).replaceFirst("").lines().toList());
    if (lines.size() > FIRST_LINES + LAST_LINES + 1) {
      List<String> omitted = lines.subList(FIRST_LINES, lines.size() - LAST_LINES);
      omitted.clear();
      omitted.add("  ...");
    }
    return lines.stream()
        .map(line -> line.length() > WIDTH ? line.substring(0, WIDTH - 3) + "..." : line)
        .collect(Collectors.joining("\n"));
  }

  /**
   * Returns the reduced schedule.
   *
   * @return the faults for {@link SimulationCheck#replay}, and the events before the failure
   */
  public FailingSchedule schedule() {
    return schedule;
  }
}
