package io.ashlar.benchmarks.harness.report;

/**
 * The frame of a picture for a README. It follows the reader's light or dark setting and loads no
 * other files.
 */
final class SvgDocument {
  private static final String STYLE =
      """
      text { font: 13px system-ui, sans-serif; fill: #1f2328; }
      .case { font-weight: 600; }
      .small { font-size: 11px; fill: #59636e; }
      .grid { stroke: #d1d9e0; }
      .one { stroke: #59636e; stroke-width: 1.5; }
      .bar { stroke-width: 3; }
      .good { stroke: #1a7f37; fill: #1a7f37; }
      .bad { stroke: #cf222e; fill: #cf222e; }
      .even, .open { stroke: #59636e; fill: #59636e; }
      @media (prefers-color-scheme: dark) {
        text { fill: #e6edf3; }
        .small { fill: #9198a1; }
        .grid { stroke: #3d444d; }
        .one { stroke: #9198a1; }
        .good { stroke: #3fb950; fill: #3fb950; }
        .bad { stroke: #f85149; fill: #f85149; }
        .even, .open { stroke: #9198a1; fill: #9198a1; }
      }
      """;

  private SvgDocument() {}

  /** Returns the whole document. */
  static String of(String title, int width, int height, CharSequence content) {
    return "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\""
        + width
        + "\" height=\""
        + height
        + "\" viewBox=\"0 0 "
        + width
        + " "
        + height
        + "\" role=\"img\">\n<title>"
        + Html.escape(title)
        + "</title>\n<style>\n"
        + STYLE
        + "</style>\n"
        + content
        + "</svg>\n";
  }

  /** Returns a line of text. */
  static String text(int x, int baseline, String css, String text) {
    return "<text x=\""
        + x
        + "\" y=\""
        + baseline
        + (css.isEmpty() ? "" : "\" class=\"" + css)
        + "\">"
        + Html.escape(text)
        + "</text>\n";
  }
}
