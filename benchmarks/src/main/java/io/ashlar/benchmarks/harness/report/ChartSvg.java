package io.ashlar.benchmarks.harness.report;

import io.ashlar.benchmarks.harness.report.Results.MeasuredCase;
import io.ashlar.benchmarks.harness.report.Results.MeasuredSubject;
import java.util.ArrayList;
import java.util.List;

/**
 * The headline ratios of a run as one picture for a README: a point for each estimate and a bar for
 * its interval, all cases on one axis. Right of one, ours is better.
 */
final class ChartSvg {
  private static final int WIDTH = 820;
  private static final int NAMES = 260;
  private static final int BARS = 400;
  private static final int ROW = 24;
  private static final int HEADING = 34;
  private static final int AXIS = 26;

  private final Results results;
  private final LogAxis axis;
  private final StringBuilder out = new StringBuilder();
  private int y;

  private ChartSvg(Results results) {
    this.results = results;
    this.axis = LogAxis.of(results.cases().stream().flatMap(c -> rowsOf(c).stream()).toList());
  }

  /** Returns the picture, which is empty without comparisons. */
  static String render(Results results) {
    return new ChartSvg(results).render();
  }

  private String render() {
    for (MeasuredCase measured : results.cases()) {
      List<Row> rows = rowsOf(measured);
      if (!rows.isEmpty()) {
        renderCase(measured, rows);
      }
    }
    renderAxis();
    return SvgDocument.of("How many times better ours is, with intervals", WIDTH, y, out);
  }

  private void renderCase(MeasuredCase measured, List<Row> rows) {
    String unit = measured.metrics().get(0).unit();
    text(0, y + 22, "case", measured.suite() + "/" + measured.caseName() + ", " + unit);
    y += HEADING;
    for (Row row : rows) {
      renderRow(measured, row);
      y += ROW;
    }
  }

  private void renderRow(MeasuredCase measured, Row row) {
    text(12, y + 16, "", title(measured, row));
    out.append("<svg x=\"" + NAMES + "\" y=\"" + y + "\" width=\"" + BARS + "\" height=\"" + ROW);
    out.append("\" overflow=\"visible\">\n");
    for (double tick : axis.ticks()) {
      line(tick == 1 ? "one" : "grid", tick, tick, 0, ROW);
    }
    String css = VerdictStyle.of(row.verdict()).css();
    if (row.low() != null && row.high() != null) {
      line("bar " + css, row.low(), row.high(), ROW / 2, ROW / 2);
    }
    if (row.ratio() != null) {
      out.append("<circle class=\"" + css + "\" cx=\"" + axis.at(row.ratio()));
      out.append("\" cy=\"" + ROW / 2 + "\" r=\"5\"/>\n");
    }
    out.append("</svg>\n");
    text(NAMES + BARS + 16, y + 16, "small", Figures.ratio(row.ratio()) + " " + row.verdict());
  }

  private void renderAxis() {
    out.append("<svg x=\"" + NAMES + "\" y=\"" + y + "\" width=\"" + BARS + "\" height=\"" + AXIS);
    out.append("\" overflow=\"visible\">\n");
    for (double tick : axis.ticks()) {
      out.append("<text class=\"small\" text-anchor=\"middle\" y=\"16\" x=\"" + axis.at(tick));
      out.append("\">" + Figures.number(tick) + "\u00d7</text>\n");
    }
    out.append("</svg>\n");
    y += AXIS;
  }

  /** Returns the comparisons of the headline metric that have a ratio. */
  private List<Row> rowsOf(MeasuredCase measured) {
    List<Row> rows = new ArrayList<>();
    for (Row row : results.rows()) {
      if (row.suite().equals(measured.suite())
          && row.caseName().equals(measured.caseName())
          && row.metric().equals(measured.metrics().get(0).name())
          && row.ratio() != null) {
        rows.add(row);
      }
    }
    return rows;
  }

  private static String title(MeasuredCase measured, Row row) {
    for (MeasuredSubject subject : measured.subjects()) {
      if (subject.name().equals(row.peerName())) {
        return subject.role().equals("twin") ? subject.title() + ", A/A pair" : subject.title();
      }
    }
    return String.valueOf(row.peerName());
  }

  private void text(int x, int baseline, String css, String text) {
    out.append(SvgDocument.text(x, baseline, css, text));
  }

  private void line(String css, double from, double to, int top, int bottom) {
    out.append("<line class=\"" + css + "\" x1=\"" + axis.at(from) + "\" x2=\"" + axis.at(to));
    out.append("\" y1=\"" + top + "\" y2=\"" + bottom + "\"/>\n");
  }
}
