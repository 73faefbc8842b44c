package io.ashlar.examples.simulators.svg;

import java.util.Locale;
import java.util.StringJoiner;

/**
 * Writes the elements of a chart. A coordinate is a number of pixels or a string such as {@code
 * "37.5%"}. The first parameter of a shape is its CSS classes, which may be empty.
 *
 * <p>Not thread-safe.
 */
public final class Svg {
  /**
   * The theme, which follows the reader's light or dark setting. The classes {@code c0} to {@code
   * c11} are the colors of series.
   */
  public static final String THEME =
      """
      :root { --paper: #ffffff; --ink: #1f2328; --soft: #59636e; --grid: #d1d9e0; --shade: #fff1d6;
        --blue: #0969da; --orange: #bc4c00; --green: #1a7f37; --purple: #8250df; --pink: #bf3989;
        --teal: #1b7c83; --yellow: #9a6700; --red: #cf222e; --navy: #033d8b; --olive: #5f7d00; }
      @media (prefers-color-scheme: dark) {
        :root { --paper: #0d1117; --ink: #e6edf3; --soft: #9198a1; --grid: #3d444d; --shade: #3a2d10;
          --blue: #58a6ff; --orange: #f0883e; --green: #3fb950; --purple: #bc8cff; --pink: #f778ba;
          --teal: #39c5cf; --yellow: #d29922; --red: #f85149; --navy: #a5d6ff; --olive: #b5d14a; }
      }
      svg { color: var(--ink); fill: currentColor; font: 13px system-ui, "Segoe UI", sans-serif; }
      line, polyline { fill: none; stroke: currentColor; stroke-linejoin: round; }
      .paper { color: var(--paper); } .shade { color: var(--shade); } .grid { color: var(--grid); }
      .title { font-size: 17px; } .title, .heading { font-weight: 600; }
      .small { font-size: 11px; } .middle { text-anchor: middle; } .end { text-anchor: end; }
      .series { stroke-width: 2; } .wide { stroke-width: 3; } .one { stroke-width: 1.5; }
      .dashed { stroke-dasharray: 5 4; } .dotted { stroke-dasharray: 2 3; }
      .small, .one, .even, .open, .c0 { color: var(--soft); }
      .c1 { color: var(--orange); } .c2 { color: var(--blue); } .good, .c3 { color: var(--green); }
      .c4 { color: var(--purple); } .c5 { color: var(--pink); } .c6 { color: var(--teal); }
      .c7 { color: var(--yellow); } .bad, .c8 { color: var(--red); } .c9 { color: var(--navy); }
      .c10 { color: var(--olive); } .c11 { color: var(--ink); }
      """;

  private final StringBuilder out = new StringBuilder();

  /** Adds a straight line. */
  public Svg line(String css, Object x1, Object y1, Object x2, Object y2) {
    return tag("line", css, "/>", "x1", x1, "y1", y1, "x2", x2, "y2", y2);
  }

  /** Adds a line through points. */
  public Svg polyline(String css, double[] x, double[] y) {
    StringJoiner points = new StringJoiner(" ");
    for (int i = 0; i < x.length; i++) {
      points.add(value(x[i]) + "," + value(y[i]));
    }
    return tag("polyline", css, "/>", "points", points);
  }

  /** Adds a rectangle. */
  public Svg rect(String css, Object x, Object y, Object width, Object height) {
    return tag("rect", css, "/>", "x", x, "y", y, "width", width, "height", height);
  }

  /** Adds a circle. */
  public Svg circle(String css, Object x, Object y, int radius) {
    return tag("circle", css, "/>", "cx", x, "cy", y, "r", radius);
  }

  /** Adds a line of text. */
  public Svg text(String css, Object x, Object baseline, String text) {
    return tag("text", css, ">" + escape(text) + "</text>", "x", x, "y", baseline);
  }

  /** Adds the tooltip of the enclosing element. */
  public Svg title(String text) {
    return tag("title", "", ">" + escape(text) + "</title>");
  }

  /**
   * Adds an element that contains others, such as {@code g} or {@code svg}.
   *
   * @param attributes names and values, alternating
   */
  public Svg group(String name, String css, Svg content, Object... attributes) {
    return tag(name, css, ">\n" + content + "</" + name + ">", attributes);
  }

  /** Returns these elements as an {@code svg} element of a page, which must have their styles. */
  public String inline(String css, Object... attributes) {
    return new Svg().group("svg", css, this, attributes).toString();
  }

  /** Returns these elements as a document with the {@link #THEME}. It loads no other files. */
  public String document(String title, int width, int height) {
    Svg all = new Svg().title(title).tag("style", "", ">\n" + THEME + "</style>");
    all.rect("paper", 0, 0, width, height).out.append(out);
    String box = "0 0 " + width + " " + height;
    String namespace = "http://www.w3.org/2000/svg";
    return all.inline(
        "", "xmlns", namespace, "width", width, "height", height, "viewBox", box, "role", "img");
  }

  /** Returns a string with the special characters of XML and HTML escaped. */
  public static String escape(String text) {
    return text.replace("&", "&amp;")
        .replace("<", "&lt;")
        .replace(">", "&gt;")
        .replace("\"", "&quot;")
        .replace("'", "&#39;");
  }

  private Svg tag(String name, String css, String end, Object... attributes) {
    out.append('<').append(name).append(css.isEmpty() ? "" : " class=\"" + css + "\"");
    for (int i = 0; i < attributes.length; i += 2) {
      out.append(' ').append(attributes[i]).append("=\"" + value(attributes[i + 1]) + "\"");
    }
    out.append(end).append('\n');
    return this;
  }

  private static String value(Object value) {
    return value instanceof Double number
        ? String.format(Locale.ROOT, "%.1f", number)
        : escape(value.toString());
  }

  @Override
  public String toString() {
    return out.toString();
  }
}
