package io.ashlar.capacity.planner.output;

import static io.ashlar.capacity.planner.output.Svg.escape;

import io.ashlar.capacity.internal.NumberFormatter;
import io.ashlar.capacity.planner.plan.Costs;
import io.ashlar.capacity.planner.plan.Plan;
import io.ashlar.capacity.planner.plan.Value;
import io.ashlar.capacity.planner.plan.Warnings;
import java.util.List;

/** Writes a model as one page that needs no other file and follows the light or dark theme. */
public final class HtmlReport {
  private static final String PAGE_CSS =
      """
      * { box-sizing: border-box; }
      body { margin: 0; background: var(--paper); color: var(--ink); line-height: 1.5;
        font: 15px/1.5 system-ui, -apple-system, "Segoe UI", "DejaVu Sans", sans-serif; }
      main { max-width: 1120px; margin: 0 auto; padding: 36px 24px 64px; }
      h1 { font-size: 30px; margin: 0 0 4px; }
      h2 { font-size: 19px; margin: 40px 0 12px; }
      p { max-width: 76ch; margin: 6px 0; color: var(--soft); }
      .tiles { display: grid; grid-template-columns: repeat(auto-fill, minmax(200px, 1fr));
        gap: 12px; margin: 24px 0; }
      .tile { background: var(--card); border: 1px solid var(--line); border-radius: 10px;
        padding: 12px 16px; }
      .tile b { display: block; font-size: 17px; line-height: 1.3; font-variant-numeric: tabular-nums; }
      .tile small { display: block; font-size: 13px; font-variant-numeric: tabular-nums; }
      .tile span { color: var(--soft); font-size: 13px; }
      .wide { overflow-x: auto; }
      .wide svg { min-width: 760px; }
      svg { display: block; width: 100%; height: auto; margin: 0 0 20px; }
      table { border-collapse: collapse; width: 100%; font-size: 14px; }
      th, td { text-align: left; padding: 6px 12px 6px 0; border-bottom: 1px solid var(--line);
        vertical-align: top; }
      th { color: var(--soft); font-weight: 600; font-size: 12.5px; }
      td:first-child { white-space: nowrap; }
      td.n + td:not(.n), th.n + th:not(.n) { padding-left: 12px; }
      td.n, th.n { text-align: right; white-space: nowrap; font-variant-numeric: tabular-nums; }
      tr.group td { font-weight: 600; padding-top: 18px; }
      tr.sum td { font-weight: 600; }
      code { font: 12.5px ui-monospace, "DejaVu Sans Mono", monospace; color: var(--soft); }
      .finding { border-left: 3px solid var(--warm); padding: 4px 12px; margin: 8px 0; }
      .finding b { color: var(--warm); }
      @media (max-width: 600px) {
        main { padding-inline: 12px; }
        .tiles { grid-template-columns: 1fr 1fr; gap: 8px; }
        .tile { padding: 8px 10px; overflow-wrap: anywhere; }
        table { font-size: 13px; }
        td:first-child { white-space: normal; }
      }
      """;

  private final StringBuilder body = new StringBuilder();

  private enum Table {
    INPUTS,
    RESULTS
  }

  private HtmlReport() {}

  /** {@return the HTML document for a plan} */
  public static String write(Plan plan) {
    HtmlReport report = new HtmlReport();
    report.head(plan);
    report.warnings(Warnings.of(plan));
    report.pictures(plan);
    report.entries(plan, Table.RESULTS);
    report.costs(Costs.of(plan));
    report.entries(plan, Table.INPUTS);
    return "<!doctype html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n"
        + "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n"
        + "<meta name=\"color-scheme\" content=\"light dark\">\n<title>"
        + escape(plan.heading().title())
        + "</title>\n<style>\n"
        + Svg.COLORS
        + Svg.SHAPES
        + PAGE_CSS
        + "</style>\n</head>\n<body>\n<main>\n"
        + report.body
        + "</main>\n</body>\n</html>\n";
  }

  private void head(Plan plan) {
    add("<h1>%s</h1>", escape(plan.heading().title()));
    paragraph(plan.heading().about());
    List<String> features = plan.heading().features();
    paragraph(features.isEmpty() ? "" : "Features: " + String.join(", ", features));
    paragraph(RangeFormatter.legend(plan));
    add("<div class=\"tiles\">");
    for (Value value : plan.rows(plan.heading().summary())) {
      add(
          "<div class=\"tile\"><b>%s</b><small>%s</small><span>%s</span></div>",
          escape(value.shown().text()),
          RangeFormatter.interval(plan, value),
          escape(Charts.words(plan.titleOf(value))));
    }
    add("</div>");
  }

  private void warnings(List<String> warnings) {
    if (!warnings.isEmpty()) {
      add("<h2>Likely mistakes</h2>");
    }
    for (String warning : warnings) {
      add("<div class=\"finding\">%s</div>", escape(warning));
    }
  }

  private void pictures(Plan plan) {
    Svg diagram = Diagram.draw(plan);
    if (diagram != null) {
      add("<h2>Architecture</h2>\n<div class=\"wide\">%s</div>", diagram.inline());
    }
    section("Charts", Charts.bars(plan));
    section("Which inputs matter", TornadoChart.pictures(plan));
    section("Month by month", ForecastRenderer.pictures(plan));
    List<List<String>> limits = ForecastRenderer.limits(plan);
    if (!limits.isEmpty()) {
      add("<h2>Probability that a maximum is reached</h2>\n<div class=\"wide\"><table>");
      row("th", ForecastRenderer.LIMIT_COLUMNS);
      limits.forEach(limit -> row("td", limit));
      add("</table></div>");
    }
  }

  private void section(String title, List<Svg> charts) {
    if (!charts.isEmpty()) {
      add("<h2>%s</h2>", title);
      charts.forEach(chart -> add("<div class=\"wide\">%s</div>", chart.inline()));
    }
  }

  private void row(String tag, List<String> cells) {
    body.append("<tr>");
    cells.forEach(
        cell -> body.append("<%1$s>%2$s</%1$s>".formatted(tag, escape(Charts.words(cell)))));
    add("</tr>");
  }

  private void entries(Plan plan, Table table) {
    boolean isInput = table == Table.INPUTS;
    // Without ranges, the format ignores the two arguments.
    String ranges =
        plan.isUncertain() ? "<%1$s class=\"n\">%2$s</%1$s><%1$s class=\"n\">%3$s</%1$s>" : "";
    add(
        "<h2>%s</h2>\n<div class=\"wide\"><table>\n<tr><th>name</th><th class=\"n\">value</th>"
            + "%s<th>%s</th><th>%s</th></tr>",
        isInput ? "Inputs" : "Results",
        ranges.formatted("th", "median", "90 % interval"),
        isInput ? "note" : "formula",
        isInput ? "source" : "note");
    String group = "";
    for (Value value : plan.rows(plan.values().keySet())) {
      if (value.entry().isInput() != isInput) {
        continue;
      }
      if (!value.entry().group().equals(group)) {
        group = value.entry().group();
        add(
            "<tr class=\"group\"><td colspan=\"%s\">%s</td></tr>",
            plan.isUncertain() ? "6" : "4", escape(group));
      }
      String note =
          escape(plan.isFinalAmount(value) ? RangeFormatter.FINAL_AMOUNT : value.entry().note());
      add(
          "<tr><td>%s</td><td class=\"n\">%s</td>%s<td>%s</td><td>%s</td></tr>",
          escape(Charts.words(plan.titleOf(value))),
          escape(value.shown().text()),
          ranges.formatted(
              "td", RangeFormatter.median(plan, value), RangeFormatter.interval(plan, value)),
          isInput
              ? note
              : plan.isFinalAmount(value)
                  ? ""
                  : "<code>" + escape(value.entry().formulaText()) + "</code>",
          isInput ? escape(value.entry().source()) : note);
    }
    add("</table></div>");
  }

  private void costs(Costs costs) {
    if (costs.isEmpty()) {
      return;
    }
    add("<h2>Total cost of ownership</h2>");
    paragraph(costs.caption());
    add(
        "<div class=\"wide\"><table>\n<tr><th>item</th><th class=\"n\">%s</th>"
            + "<th class=\"n\">over the period</th><th class=\"n\">share</th></tr>",
        costs.monthlyTitle());
    String group = "";
    for (Costs.Item item : costs.items()) {
      if (!item.group().equals(group)) {
        group = item.group();
        add("<tr class=\"group\"><td colspan=\"4\">%s</td></tr>", escape(group));
      }
      costRow(
          "",
          escape(Charts.words(item.name())),
          item.isOnce() ? "once" : NumberFormatter.money(item.monthly()),
          item.total(),
          costs.total());
    }
    costRow("sum", "total", NumberFormatter.money(costs.monthly()), costs.total(), costs.total());
    add("</table></div>");
  }

  private void costRow(String style, String name, String monthly, double amount, double total) {
    add(
        "<tr class=\"%s\"><td>%s</td><td class=\"n\">%s</td><td class=\"n\">%s</td>"
            + "<td class=\"n\">%s</td></tr>",
        style,
        name,
        monthly,
        NumberFormatter.money(amount),
        total == 0 ? "" : NumberFormatter.number(Math.rint(1000 * amount / total) / 10) + " %");
  }

  private void paragraph(String text) {
    if (!text.isBlank()) {
      add("<p>%s</p>", escape(text.strip()));
    }
  }

  private void add(String format, String... values) {
    body.append(format.formatted((Object[]) values)).append('\n');
  }
}
