package io.ashlar.examples.simulators.overload;

import java.util.List;
import java.util.Locale;
import java.util.OptionalInt;

/** Simulations as a table for a terminal. */
final class OverloadTable {
  private static final int PERIOD_SECONDS = 30;
  private static final int COLUMN_WIDTH = 10;

  private OverloadTable() {}

  static String render(List<Trial> trials) {
    OverloadRun first = trials.get(0).run();
    int begin = (int) first.scenario().demand().surgeBegin().toSeconds();
    int end = first.surgeEndSecond();
    int nameWidth = trials.stream().mapToInt(trial -> trial.name().length()).max().orElseThrow();
    StringBuilder out = new StringBuilder();
    out.append(line(nameWidth, "", "good", "in the", "30 s", "last", "attempts", ""));
    out.append(
        line(
            nameWidth,
            "client",
            "before",
            "overload",
            "after",
            "30 s",
            "at worst",
            "90 % good again"));
    trials.forEach(trial -> out.append(row(nameWidth, trial, begin, end)));
    return out.toString();
  }

  /** Returns a line with a name, aligned results, and a last cell of any length. */
  private static String line(int nameWidth, String name, String... cells) {
    StringBuilder line = new StringBuilder(name);
    int end = nameWidth;
    for (int i = 0; i < cells.length - 1; i++) {
      end += COLUMN_WIDTH;
      line.append(" ".repeat(Math.max(end - cells[i].length() - line.length(), 1)));
      line.append(cells[i]);
    }
    return line.append("   ").append(cells[cells.length - 1]).append('\n').toString();
  }

  private static String row(int nameWidth, Trial trial, int begin, int end) {
    OverloadRun run = trial.run();
    int last = run.seconds();
    return line(
        nameWidth,
        trial.name(),
        percent(run, 0, begin),
        percent(run, begin, end),
        percent(run, end, Math.min(end + PERIOD_SECONDS, last)),
        percent(run, Math.max(last - PERIOD_SECONDS, end), last),
        worst(run, begin),
        recovery(run, end));
  }

  private static String percent(OverloadRun run, int from, int to) {
    return from < to ? String.format(Locale.ROOT, "%.1f %%", 100 * run.goodput(from, to)) : "-";
  }

  /**
   * Returns the largest number of attempts per request in any ten seconds after the start of the
   * overload.
   */
  private static String worst(OverloadRun run, int begin) {
    double worst = 0;
    for (int from = begin; from + 10 <= run.seconds(); from++) {
      worst = Math.max(worst, run.amplification(from, from + 10));
    }
    return String.format(Locale.ROOT, "x %.2f", worst);
  }

  private static String recovery(OverloadRun run, int end) {
    OptionalInt second = run.recoverySecond();
    return second.isPresent()
        ? (second.getAsInt() - end) + " s after the overload"
        : "never in " + (run.seconds() - end) + " s after it";
  }
}
