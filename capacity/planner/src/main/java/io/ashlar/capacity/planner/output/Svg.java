package io.ashlar.capacity.planner.output;

import java.math.BigDecimal;
import java.math.RoundingMode;

/** Builds an SVG picture that follows the reader's light or dark theme. */
final class Svg {
  /** Colors of pictures and pages, as CSS variables. */
  static final String COLORS =
      """
      :root, svg { --ink: #1c2733; --soft: #5b6b7a; --line: #c9d3dd; --paper: #ffffff;
        --card: #f5f8fb; --accent: #1f5fbf; --warm: #b4540a; }
      @media (prefers-color-scheme: dark) { :root, svg { --ink: #e6edf3; --soft: #9fb0c0;
        --line: #3a4753; --paper: #12181f; --card: #1b242d; --accent: #6aa5f8; --warm: #f0a35e; } }
      """;

  /** The CSS rules for the style classes of shapes and texts. */
  static final String SHAPES =
      """
      svg { font-family: system-ui, -apple-system, "Segoe UI", "DejaVu Sans", sans-serif; }
      svg text { fill: var(--ink); font-size: 13px; }
      svg .soft { fill: var(--soft); font-size: 12px; }
      svg .strong { font-weight: 600; }
      svg .box { fill: var(--card); stroke: var(--line); stroke-width: 1.2; }
      svg .top { fill: var(--accent); }
      svg .edge { fill: none; stroke: var(--soft); stroke-width: 1.4; }
      svg .tip { fill: var(--soft); }
      svg .label { font-size: 12px; paint-order: stroke; stroke: var(--paper); stroke-width: 5px;
        stroke-linejoin: round; }
      svg .bar { fill: var(--accent); }
      svg .axis { stroke: var(--line); stroke-width: 1; fill: none; }
      svg .curve { fill: none; stroke: var(--accent); stroke-width: 2.2; }
      svg .beyond { stroke-dasharray: 5 5; }
      svg .point { fill: var(--warm); }
      svg .mark { stroke: var(--warm); stroke-width: 1.2; stroke-dasharray: 3 4; fill: none; }
      svg .band { fill: var(--accent); opacity: 0.2; }
      svg .whisker { stroke: var(--ink); stroke-width: 1.3; fill: none; }
      svg .paper { fill: var(--paper); }
      """;

  private static final double AVERAGE_CHARACTER_PIXELS = 7.3;
  private static final int FIRST_CJK_CODE_POINT = 0x2E80;

  private final StringBuilder body = new StringBuilder();
  private final double width;
  private final double height;
  private final String title;

  Svg(double width, double height, String title) {
    this.width = width;
    this.height = height;
    this.title = title;
  }

  String title() {
    return title;
  }

  static String escape(String text) {
    return text.replaceAll("[\\p{Cntrl}&&[^\t\n]]", " ")
        .replace("&", "&amp;")
        .replace("<", "&lt;")
        .replace(">", "&gt;")
        .replace("\"", "&quot;");
  }

  /** Returns an estimate of a text's width in pixels. East Asian characters are twice as wide. */
  static double width(String text) {
    return AVERAGE_CHARACTER_PIXELS
        * text.codePoints().map(c -> c >= FIRST_CJK_CODE_POINT ? 2 : 1).sum();
  }

  /** {@return a coordinate with one decimal} */
  static String at(double coordinate) {
    return BigDecimal.valueOf(coordinate).setScale(1, RoundingMode.HALF_UP).toPlainString();
  }

  Svg rectangle(String style, double x, double y, double w, double h, double radius) {
    body.append(
        "<rect class=\"%s\" x=\"%s\" y=\"%s\" width=\"%s\" height=\"%s\" rx=\"%s\"/>\n"
            .formatted(style, at(x), at(y), at(w), at(h), at(radius)));
    return this;
  }

  /** Adds a text; the anchor is {@code start}, {@code middle} or {@code end}. */
  Svg text(String style, String anchor, double x, double y, String text) {
    body.append(
        "<text class=\"%s\" text-anchor=\"%s\" x=\"%s\" y=\"%s\">%s</text>\n"
            .formatted(style, anchor, at(x), at(y), escape(text)));
    return this;
  }

  Svg path(String style, String path) {
    body.append("<path class=\"%s\" d=\"%s\"/>\n".formatted(style, path));
    return this;
  }

  Svg circle(String style, double x, double y, double radius) {
    body.append(
        "<circle class=\"%s\" cx=\"%s\" cy=\"%s\" r=\"%s\"/>\n"
            .formatted(style, at(x), at(y), at(radius)));
    return this;
  }

  /** {@return the picture for a page that has the styles already} */
  String inline() {
    return "<svg xmlns=\"http://www.w3.org/2000/svg\" role=\"img\" aria-label=\"%s\" viewBox=\"0 0 %s %s\" style=\"max-width:%spx\">\n%s</svg>\n"
        .formatted(escape(title), at(width), at(height), at(width), body);
  }

  /** {@return the picture as a file of its own} */
  String file() {
    return "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"%s\" height=\"%s\" viewBox=\"0 0 %s %s\">\n<title>%s</title>\n<style>\n%s%s</style>\n<rect class=\"paper\" width=\"100%%\" height=\"100%%\"/>\n%s</svg>\n"
        .formatted(
            at(width), at(height), at(width), at(height), escape(title), COLORS, SHAPES, body);
  }
}
