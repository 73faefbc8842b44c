package io.ashlar.loadbalancer.hash;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/**
 * Draws a placement as an SVG document, for light and dark pages. On the left is the ring of all
 * hashes in the colors of their owners, and on the right are the members' shares in relation to
 * their weights.
 *
 * <p>The ring consists of slices of a quarter of a degree. Each has the color of the owner of its
 * center.
 *
 * <p>This class is exempt from the compatibility promise, so any release may change it.
 */
public final class RingSvg {
  private static final int WIDTH = 960;
  private static final int HEIGHT = 470;
  private static final int CENTER_X = 225;
  private static final int CENTER_Y = 262;
  private static final int RADIUS = 165;
  private static final int SLICES = 1_440;
  private static final int SAMPLE_BITS = 20;

  private static final int LEFT = 500;
  private static final int PLOT = 430;
  private static final int TOP = 100;
  private static final int BOTTOM = 410;

  /** With more members, there is no room for ids below the bars. */
  private static final int MAX_IDS = 12;

  private static final int CHARACTER_WIDTH = 7;
  private static final int MAX_STEPS = 6;

  /** Degrees between two colors: the golden angle, so neighbors differ. */
  private static final double HUE = 137.508;

  private static final String STYLE =
      """
      .paper { fill: #ffffff; }
      text { font: 13px system-ui, -apple-system, "Segoe UI", sans-serif; fill: #1f2328; }
      .title { font-size: 17px; font-weight: 600; }
      .panel { font-weight: 600; }
      .small { font-size: 11px; fill: #59636e; }
      .grid { stroke: #d1d9e0; }
      .due { stroke: #1f2328; stroke-dasharray: 5 4; }
      .arc { fill: none; stroke-width: 56; }
      @media (prefers-color-scheme: dark) {
        .paper { fill: #0d1117; }
        text { fill: #e6edf3; }
        .small { fill: #9198a1; }
        .grid { stroke: #2d333b; }
        .due { stroke: #e6edf3; }
      }
      """;

  private final Placement<?> placement;
  private final List<? extends KeyOwner<?>> members;

  /** By member: the share of all hashes, and that share in multiples of the fair one. */
  private final double[] shares;

  private final double[] relative;
  private final StringBuilder out = new StringBuilder();

  private RingSvg(Placement<?> placement) {
    this.placement = placement;
    this.members = placement.members();
    this.shares = new double[members.size()];
    for (long i = 0; i < 1 << SAMPLE_BITS; i++) {
      shares[placement.ownerIndex(i << (Long.SIZE - SAMPLE_BITS))] += 1.0 / (1 << SAMPLE_BITS);
    }
    double weights = members.stream().mapToDouble(KeyOwner::weight).sum();
    this.relative = new double[shares.length];
    Arrays.setAll(
        relative, i -> shares[i] == 0 ? 0 : shares[i] * weights / members.get(i).weight());
  }

  /**
   * Draws a placement.
   *
   * @param title the title
   * @param placement a ring or another placement
   * @return an SVG document that needs no other files
   */
  public static String render(String title, Placement<?> placement) {
    return new RingSvg(placement).render(title);
  }

  private String render(String title) {
    out.append("<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"" + WIDTH + "\" height=\"");
    out.append(HEIGHT + "\" viewBox=\"0 0 " + WIDTH + " " + HEIGHT + "\" role=\"img\">\n");
    out.append("<title>" + escaped(title) + "</title>\n<style>\n" + STYLE + "</style>\n");
    out.append("<rect class=\"paper\" width=\"" + WIDTH + "\" height=\"" + HEIGHT + "\"/>\n");
    text(24, 34, "title", "start", title);
    text(24, 54, "small", "start", summary());
    ring();
    bars();
    return out.append("</svg>\n").toString();
  }

  private String summary() {
    return String.format(
        Locale.ROOT,
        "members: %d; standard deviation %.1f %% of the mean, largest share %.2f times the mean,"
            + " least %.2f",
        members.size(),
        100 * Math.sqrt(weighted().map(share -> (share - 1) * (share - 1)).average().orElse(0)),
        peak(),
        weighted().min().orElse(0));
  }

  /** Returns the relative shares of the members that have a weight. */
  private DoubleStream weighted() {
    return IntStream.range(0, relative.length)
        .filter(i -> members.get(i).weight() > 0)
        .mapToDouble(i -> relative[i]);
  }

  private double peak() {
    return weighted().max().orElse(1);
  }

  private void ring() {
    int[] owners = new int[SLICES];
    Arrays.setAll(
        owners, slice -> placement.ownerIndex((long) ((slice + 0.5) / SLICES * 0x1p32) << 32));
    StringBuilder[] arcs = new StringBuilder[members.size()];
    Arrays.setAll(arcs, index -> new StringBuilder());
    int from = 0;
    for (int slice = 1; slice <= SLICES; slice++) {
      // Half a ring at most: the ends of a whole one would be the same point.
      if (slice == SLICES || owners[slice] != owners[from] || slice - from == SLICES / 2) {
        arcs[owners[from]].append("M" + point(from) + "A" + RADIUS + " " + RADIUS + " 0 0 1 ");
        arcs[owners[from]].append(point(slice));
        from = slice;
      }
    }
    for (int index = 0; index < arcs.length; index++) {
      if (!arcs[index].isEmpty()) {
        out.append("<path class=\"arc\" stroke=\"" + color(index) + "\" d=\"" + arcs[index]);
        out.append("\">" + name(index) + "</path>\n");
      }
    }
    text(CENTER_X, CENTER_Y - 4, "panel", "middle", "2^64 hashes");
    text(CENTER_X, CENTER_Y + 14, "small", "middle", "0 is at the top");
  }

  private static String point(int slice) {
    double angle = 2 * Math.PI * slice / SLICES;
    return number(CENTER_X + RADIUS * Math.sin(angle))
        + " "
        + number(CENTER_Y - RADIUS * Math.cos(angle));
  }

  private void bars() {
    text(LEFT, TOP - 14, "panel", "start", "Share of the keys, in multiples of the fair share");
    double step = 0.25;
    while (peak() > MAX_STEPS * step) {
      step *= 2;
    }
    double axisMax = Math.ceil(peak() / step) * step;
    for (double value = 0; value <= axisMax; value += step) {
      line("grid", y(value, axisMax));
      String label = String.format(Locale.ROOT, "%.2f", value);
      text(LEFT - 8, y(value, axisMax) + 4, "small", "end", label);
    }
    double width = (double) PLOT / members.size();
    double gap = Math.min(width / 5, 4);
    for (int index = 0; index < members.size(); index++) {
      double top = y(relative[index], axisMax);
      double x = LEFT + index * width;
      out.append("<rect fill=\"" + color(index) + "\" x=\"" + number(x + gap / 2));
      out.append("\" y=\"" + number(top) + "\" width=\"" + number(width - gap));
      out.append("\" height=\"" + number(BOTTOM - top) + "\">" + name(index) + "</rect>\n");
      if (members.size() <= MAX_IDS) {
        text(x + width / 2, BOTTOM + 18, "small", "middle", shortened(members.get(index).id()));
      }
    }
    line("due", y(1, axisMax));
  }

  private static double y(double value, double axisMax) {
    return BOTTOM - value / axisMax * (BOTTOM - TOP);
  }

  private void line(String css, double y) {
    out.append("<line class=\"" + css + "\" x1=\"" + LEFT + "\" x2=\"" + (LEFT + PLOT));
    out.append("\" y1=\"" + number(y) + "\" y2=\"" + number(y) + "\"/>\n");
  }

  private void text(double x, double baseline, String css, String anchor, String text) {
    out.append("<text class=\"" + css + "\" text-anchor=\"" + anchor + "\" x=\"" + number(x));
    out.append("\" y=\"" + number(baseline) + "\">" + escaped(text) + "</text>\n");
  }

  /** Returns the text that appears when the pointer is on the owner's colour. */
  private String name(int index) {
    String share = String.format(Locale.ROOT, "%.2f %%", 100 * shares[index]);
    return "<title>" + escaped(members.get(index).id()) + ": " + share + "</title>";
  }

  private static String color(int index) {
    int lightness = 45 + 10 * (index % 3);
    return "hsl(" + (int) (index * HUE % 360) + ",62%," + lightness + "%)";
  }

  /** Keeps the end of an id, because addresses share their beginning. */
  private String shortened(String id) {
    int fitting = Math.max(6, PLOT / members.size() / CHARACTER_WIDTH);
    return id.length() <= fitting ? id : "\u2026" + id.substring(id.length() - fitting + 1);
  }

  private static String number(double value) {
    return String.format(Locale.ROOT, "%.1f", value);
  }

  private static String escaped(String text) {
    return text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
  }
}
