package io.ashlar.benchmarks.simulators.eviction;

import java.util.List;
import java.util.Locale;

/** Results as one HTML page that loads nothing: a chart a trace, light and dark. */
final class CurvesPage {
  private static final String HEAD =
      """
      <!doctype html>
      <html lang="en">
      <meta charset="utf-8">
      <meta name="viewport" content="width=device-width">
      <title>Hit ratios</title>
      <style>
      :root { --paper: #ffffff; --ink: #1f2328; --soft: #59636e; --grid: #d1d9e0;
        --adaptive: #0969da; --lru: #6e7781; --lfu: #9a6700; --two-queue: #1a7f37; --arc: #bc4c00;
        --sieve: #8250df; --s3-fifo: #bf3989; --w-tiny-lfu: #1b7c83; --optimal: #1f2328; }
      @media (prefers-color-scheme: dark) { :root { --paper: #0d1117; --ink: #e6edf3;
        --soft: #9198a1; --grid: #2d333b; --adaptive: #58a6ff; --lru: #8b949e; --lfu: #d29922;
        --two-queue: #3fb950; --arc: #f0883e; --sieve: #bc8cff; --s3-fifo: #f778ba;
        --w-tiny-lfu: #39c5cf; --optimal: #e6edf3; } }
      body { margin: 2rem auto; max-width: 900px; padding: 0 1rem; background: var(--paper);
        color: var(--ink); font: 15px/1.5 system-ui, -apple-system, "Segoe UI", sans-serif; }
      h1 { font-size: 1.5rem; } h2 { font-size: 1.1rem; margin: 2rem 0 0; }
      p { color: var(--soft); margin: .25rem 0; }
      svg { width: 100%; height: auto; } svg text { font-size: 13px; }
      .tick { fill: var(--soft); } .grid { stroke: var(--grid); }
      polyline { fill: none; stroke: currentColor; stroke-width: 2; stroke-linejoin: round; }
      circle, g text { fill: currentColor; }
      .r-adaptive polyline { stroke-width: 3.5; } .r-optimal polyline { stroke-dasharray: 5 4; }
      """;

  private CurvesPage() {}

  /** The page. */
  static String render(List<Played> results) {
    StringBuilder page = new StringBuilder(HEAD);
    for (Rule rule : Rule.values()) {
      String name = rule.name().toLowerCase(Locale.ROOT).replace('_', '-');
      page.append(".r-").append(name).append(" { color: var(--").append(name).append("); }\n");
    }
    page.append("</style>\n<h1>Which share of the requests would each rule answer?</h1>\n");
    for (Played played : results) {
      page.append("<h2>").append(escaped(played.trace())).append("</h2>\n<p>");
      page.append(String.format(Locale.ROOT, "%,d requests", played.requests()));
      page.append("</p>\n").append(CurveChart.render(played));
    }
    return page.append("</html>\n").toString();
  }

  static String escaped(String text) {
    return text.replace("&", "&amp;").replace("<", "&lt;").replace("\"", "&quot;");
  }
}
