package io.ashlar.benchmarks.simulators.balancing;

import java.util.List;
import java.util.Locale;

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

  private static final double[] SHARES = {0.5, 0.99, 0.999};

  private static final String STYLE =
      """
      .paper { fill: #ffffff; }
      text { font: 13px system-ui, -apple-system, "Segoe UI", sans-serif; fill: #1f2328; }
      .title { font-size: 17px; font-weight: 600; }
      .panel { font-weight: 600; }
      .small { font-size: 11px; fill: #59636e; }
      .grid { stroke: #d1d9e0; }
      .span { stroke: #8c959f; stroke-width: 2; }
      .p0 { fill: #1a7f37; }
      .p1 { fill: #0969da; }
      .p2 { fill: #bc4c00; }
      @media (prefers-color-scheme: dark) {
        .paper { fill: #0d1117; }
        text { fill: #e6edf3; }
        .small { fill: #9198a1; }
        .grid { stroke: #2d333b; }
        .span { stroke: #6e7681; }
        .p0 { fill: #3fb950; }
        .p1 { fill: #58a6ff; }
        .p2 { fill: #f0883e; }
      }
      """;

  private final List<Trial> trials;
  private final List<String> policies;
  private final List<Integer> balancers;
  private final int panel;

  /** The ends of the scale, as powers of ten of milliseconds. */
  private final double least;

  private final double most;
  private final StringBuilder out = new StringBuilder();

  private TrialSvg(List<Trial> trials) {
    this.trials = trials;
    this.policies = trials.stream().map(Trial::policy).distinct().toList();
    this.balancers =
        trials.stream().map(trial -> trial.run().scenario().balancers()).distinct().toList();
    this.panel = (WIDTH - LEFT - RIGHT - (balancers.size() - 1) * GAP) / balancers.size();
    this.least =
        Math.floor(trials.stream().mapToDouble(trial -> power(trial, 0.5)).min().orElseThrow());
    this.most =
        Math.ceil(
            trials.stream().mapToDouble(trial -> power(trial, 0.999)).max().orElseThrow() + 0.01);
  }

  private static double power(Trial trial, double share) {
    return Math.log10(Math.max(trial.run().latency(share).toNanos(), 1) / 1e6);
  }

  /** Returns an SVG document that needs no other files, for at least one trial. */
  public static String render(String title, String subtitle, List<Trial> trials) {
    return new TrialSvg(trials).render(title, subtitle);
  }

  private String render(String title, String subtitle) {
    int height = TOP + policies.size() * ROW + FOOT;
    out.append("<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"" + WIDTH + "\" height=\"");
    out.append(height + "\" viewBox=\"0 0 " + WIDTH + " " + height + "\" role=\"img\">\n");
    out.append("<title>" + escaped(title) + "</title>\n<style>\n" + STYLE + "</style>\n");
    out.append("<rect class=\"paper\" width=\"" + WIDTH + "\" height=\"" + height + "\"/>\n");
    text(24, 34, "title", "start", title);
    text(24, 54, "small", "start", subtitle);
    legend();
    for (int row = 0; row < policies.size(); row++) {
      text(LEFT - 14, y(row) + 4, "", "end", policies.get(row));
    }
    for (int i = 0; i < balancers.size(); i++) {
      panel(LEFT + i * (panel + GAP), balancers.get(i));
    }
    return out.append("</svg>\n").toString();
  }

  private void legend() {
    String[] names = {"median", "99 %", "99.9 %"};
    for (int i = 0; i < names.length; i++) {
      int x = WIDTH - 210 + 70 * i;
      dot(x, 30, i);
      text(x + 9, 34, "small", "start", names[i]);
    }
  }

  private void panel(int left, int count) {
    text(left, TOP - 24, "panel", "start", count == 1 ? "1 balancer" : count + " balancers");
    int bottom = TOP + policies.size() * ROW;
    for (double power = least; power <= most; power++) {
      double x = left + (power - least) / (most - least) * panel;
      out.append("<line class=\"grid\" x1=\"" + number(x) + "\" x2=\"" + number(x) + "\" y1=\"");
      out.append((TOP - 8) + "\" y2=\"" + bottom + "\"/>\n");
      text(x, bottom + 18, "small", "middle", time(power));
    }
    for (Trial trial : trials) {
      if (trial.run().scenario().balancers() == count) {
        row(left, trial);
      }
    }
  }

  private void row(int left, Trial trial) {
    double y = y(policies.indexOf(trial.policy()));
    double[] x = new double[SHARES.length];
    for (int i = 0; i < SHARES.length; i++) {
      x[i] = left + (power(trial, SHARES[i]) - least) / (most - least) * panel;
    }
    out.append("<line class=\"span\" x1=\"" + number(x[0]) + "\" x2=\"" + number(x[2]));
    out.append("\" y1=\"" + number(y) + "\" y2=\"" + number(y) + "\"/>\n");
    for (int i = 0; i < x.length; i++) {
      dot(x[i], y, i);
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

  private void dot(double x, double y, int kind) {
    out.append("<circle class=\"p" + kind + "\" r=\"5\" cx=\"" + number(x));
    out.append("\" cy=\"" + number(y) + "\"/>\n");
  }

  private void text(double x, double baseline, String css, String anchor, String text) {
    out.append("<text class=\"" + css + "\" text-anchor=\"" + anchor + "\" x=\"" + number(x));
    out.append("\" y=\"" + number(baseline) + "\">" + escaped(text) + "</text>\n");
  }

  private static String number(double value) {
    return String.format(Locale.ROOT, "%.1f", value);
  }

  private static String escaped(String text) {
    return text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
  }
}
