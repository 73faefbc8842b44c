package io.ashlar.examples.simulators.overload;

import io.ashlar.examples.simulators.svg.Svg;
import java.util.List;
import java.util.Locale;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;

/**
 * A self-contained picture of simulations, for light and dark pages. The upper panel shows the
 * share of successful requests, the lower one the load on the service. The overload is shaded.
 */
final class OverloadSvg {
  private static final int WIDTH = 960;
  private static final int LEFT = 70;
  private static final int RIGHT = 24;
  private static final int PLOT = WIDTH - LEFT - RIGHT;
  private static final int HEAD = 64;
  private static final int LEGEND_LINE = 22;
  private static final int PANEL = 200;
  private static final int GAP = 64;
  private static final int FOOT = 44;
  private static final int[] TICK_STEPS_SECONDS = {
    5, 10, 15, 30, 60, 120, 300, 600, 1_800, 3_600, 7_200, 14_400
  };
  private static final int MAX_TICKS = 12;
  private static final String[] LINES = {"c0 series dotted", "c1 series", "c2 wide"};

  private final String title;
  private final List<Trial> trials;
  private final OverloadScenario scenario;
  private final int seconds;

  /** Number of seconds that one point represents. */
  private final int windowSeconds;

  private final Svg svg = new Svg();

  private OverloadSvg(String title, List<Trial> trials) {
    this.title = title;
    this.trials = trials;
    this.scenario = trials.get(0).run().scenario();
    this.seconds = trials.get(0).run().seconds();
    this.windowSeconds = trials.get(0).run().windowSeconds();
  }

  /**
   * Returns the picture.
   *
   * @param trials one to three simulations of the same scenario; the last is drawn on top
   */
  static String render(String title, List<Trial> trials) {
    return new OverloadSvg(title, trials).render();
  }

  private String render() {
    int top = HEAD + trials.size() * LEGEND_LINE + 44;
    int lowerTop = top + PANEL + GAP;
    int height = lowerTop + PANEL + FOOT;
    svg.text("title", 24, 34, title);
    svg.text("small", 24, 54, setting());
    legend();
    panel(top, "Successful requests", 1, this::goodput);
    panel(lowerTop, "Attempts as a share of the capacity", maxPressure(), this::pressure);
    svg.text("small", LEFT, height - 10, "seconds; each point is the average of " + windowSeconds);
    return svg.document(title, WIDTH, height);
  }

  private String setting() {
    Service service = scenario.service();
    Demand demand = scenario.demand();
    return String.format(
        Locale.ROOT,
        "workers: %d, %s each; load %.0f %%, %.0f %% for %s; seed %d",
        service.workers(),
        Span.text(service.meanTime()),
        100 * demand.load(),
        100 * demand.surge(),
        Span.text(demand.surgeLength()),
        scenario.seed());
  }

  private void legend() {
    int y = HEAD + LEGEND_LINE / 2;
    for (Trial trial : trials) {
      svg.line(color(trial), 24, y, 58, y);
      svg.text("", LEFT, y + 4, trial.name() + ": " + outcome(trial.run()));
      y += LEGEND_LINE;
    }
  }

  private static String outcome(OverloadRun run) {
    return run.recoverySecond().isPresent()
        ? "recovered " + (run.recoverySecond().getAsInt() - run.surgeEndSecond()) + " s later"
        : "not recovered";
  }

  /** Highlights the last simulation, which the user requested. */
  private String color(Trial trial) {
    return LINES[LINES.length - trials.size() + trials.indexOf(trial)];
  }

  private interface Series {
    IntToDoubleFunction of(OverloadRun run);
  }

  private void panel(int top, String heading, double max, Series series) {
    svg.text("heading", LEFT, top - 12, heading);
    double from = scenario.demand().surgeBegin().toNanos() / 1e9;
    double to = scenario.demand().surgeEnd().toNanos() / 1e9;
    svg.rect("shade", x(from), top, x(to) - x(from), PANEL);
    for (int step = 0; step <= 4; step++) {
      double share = max * step / 4;
      double y = y(top, share, max);
      svg.line("grid", LEFT, y, LEFT + PLOT, y);
      svg.text("small end", LEFT - 8, y + 4, String.format(Locale.ROOT, "%.0f %%", 100 * share));
    }
    svg.line("c0 dashed", LEFT, y(top, 1, max), LEFT + PLOT, y(top, 1, max));
    for (int tick = 0; tick <= seconds; tick += step()) {
      svg.text("small middle", x(tick), top + PANEL + 18, Integer.toString(tick));
    }
    for (Trial trial : trials) {
      polyline(color(trial), top, max, series.of(trial.run()));
    }
  }

  private IntToDoubleFunction goodput(OverloadRun run) {
    return second -> run.goodput(from(second), to(second));
  }

  private IntToDoubleFunction pressure(OverloadRun run) {
    return second -> run.pressure(from(second), to(second));
  }

  private int from(int second) {
    return Math.max(second - (windowSeconds - 1) / 2, 0);
  }

  private int to(int second) {
    return Math.min(second + windowSeconds / 2 + 1, seconds);
  }

  /** Returns the top of the lower panel as a whole multiple of the capacity. */
  private double maxPressure() {
    double max = 1;
    for (Trial trial : trials) {
      for (int second = 0; second < seconds; second++) {
        max = Math.max(max, trial.run().pressure(from(second), to(second)));
      }
    }
    return Math.ceil(max);
  }

  private int step() {
    for (int step : TICK_STEPS_SECONDS) {
      if (seconds / step <= MAX_TICKS) {
        return step;
      }
    }
    return seconds;
  }

  private double x(double second) {
    return LEFT + second / seconds * PLOT;
  }

  private static double y(int top, double value, double max) {
    return top + PANEL - value / max * PANEL;
  }

  private void polyline(String css, int top, double max, IntToDoubleFunction series) {
    int every = Math.max(1, seconds / PLOT);
    int[] shown = IntStream.iterate(0, at -> at < seconds, at -> at + every).toArray();
    svg.polyline(
        css,
        IntStream.of(shown).mapToDouble(at -> x(at + 0.5)).toArray(),
        IntStream.of(shown).mapToDouble(at -> y(top, series.applyAsDouble(at), max)).toArray());
  }
}
