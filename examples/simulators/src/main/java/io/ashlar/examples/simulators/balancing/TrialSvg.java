package io.ashlar.examples.simulators.balancing;

import io.ashlar.examples.simulators.svg.Svg;
import java.util.List;

/**
 * Draws trials, for light and dark pages. Each policy has a row with its median and its 99th and
 * 99.9th percentile on a logarithmic scale, and each number of balancers has a panel.
 */
final class TrialSvg {
  private static final int WIDTH = 960;
  private static final int LEFT = 248;
  private static final int RIGHT = 28;
  private static final int GAP = 48;
  private static final int TOP = 108;
  private static final int ROW = 26;
  private static final int FOOT = 48;

  private static final double[] QUANTILES = {0.5, 0.99, 0.999};
  private static final String[] COLORS = {"c3", "c2", "c1"};

  private final List<Trial> trials;
  private final List<String> policies;
  private final List<Integer> balancers;
  private final int panelWidth;

  /** The ends of the scale, as powers of ten of milliseconds. */
  private final double minPower;

  private final double maxPower;
  private final Svg svg = new Svg();

  private TrialSvg(List<Trial> trials) {
    this.trials = trials;
    this.policies = trials.stream().map(Trial::policy).distinct().toList();
    this.balancers =
        trials.stream().map(trial -> trial.run().scenario().balancers()).distinct().toList();
    this.panelWidth = (WIDTH - LEFT - RIGHT - (balancers.size() - 1) * GAP) / balancers.size();
    this.minPower =
        Math.floor(trials.stream().mapToDouble(trial -> power(trial, 0.5)).min().orElseThrow());
    this.maxPower =
        Math.ceil(
            trials.stream().mapToDouble(trial -> power(trial, 0.999)).max().orElseThrow() + 0.01);
  }

  private static double power(Trial trial, double quantile) {
    return Math.log10(Math.max(trial.run().latency(quantile).toNanos(), 1) / 1e6);
  }

  /** Returns an SVG document that needs no other files, for at least one trial. */
  public static String render(String title, String subtitle, List<Trial> trials) {
    return new TrialSvg(trials).render(title, subtitle);
  }

  private String render(String title, String subtitle) {
    int height = TOP + policies.size() * ROW + FOOT;
    svg.text("title", 24, 34, title);
    svg.text("small", 24, 54, subtitle);
    legend();
    for (int row = 0; row < policies.size(); row++) {
      svg.text("end", LEFT - 14, y(row) + 4, policies.get(row));
    }
    for (int i = 0; i < balancers.size(); i++) {
      panel(LEFT + i * (panelWidth + GAP), balancers.get(i));
    }
    return svg.document(title, WIDTH, height);
  }

  private void legend() {
    String[] names = {"median", "99 %", "99.9 %"};
    for (int i = 0; i < names.length; i++) {
      int x = WIDTH - 210 + 70 * i;
      svg.circle(COLORS[i], x, 30, 5);
      svg.text("small", x + 9, 34, names[i]);
    }
  }

  private void panel(int left, int count) {
    svg.text("heading", left, TOP - 24, count == 1 ? "1 balancer" : count + " balancers");
    int bottom = TOP + policies.size() * ROW;
    for (double power = minPower; power <= maxPower; power++) {
      double x = left + (power - minPower) / (maxPower - minPower) * panelWidth;
      svg.line("grid", x, TOP - 8, x, bottom);
      svg.text("small middle", x, bottom + 18, time(power));
    }
    for (Trial trial : trials) {
      if (trial.run().scenario().balancers() == count) {
        row(left, trial);
      }
    }
  }

  private void row(int left, Trial trial) {
    double y = y(policies.indexOf(trial.policy()));
    double[] x = new double[QUANTILES.length];
    for (int i = 0; i < QUANTILES.length; i++) {
      x[i] = left + (power(trial, QUANTILES[i]) - minPower) / (maxPower - minPower) * panelWidth;
    }
    svg.line("series c0", x[0], y, x[2], y);
    for (int i = 0; i < x.length; i++) {
      svg.circle(COLORS[i], x[i], y, 5);
    }
  }

  private static double y(int row) {
    return TOP + (row + 0.5) * ROW;
  }

  private static String time(double power) {
    return power < 3
        ? Math.round(Math.pow(10, power)) + " ms"
        : Math.round(Math.pow(10, power - 3)) + " s";
  }
}
