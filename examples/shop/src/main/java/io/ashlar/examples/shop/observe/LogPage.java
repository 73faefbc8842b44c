package io.ashlar.examples.shop.observe;

import static org.springframework.web.util.HtmlUtils.htmlEscape;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/** A search form in place of OpenSearch Dashboards, which is not on Maven Central. */
final class LogPage {
  private static final Set<String> HIDDEN =
      Set.of(
          "@timestamp",
          "ecs.version",
          "error.type",
          "error.message",
          "log.level",
          "service.name",
          "message",
          "log.logger",
          "process.thread.name",
          "span.id",
          "traceparent",
          "requestId",
          "userAgent",
          "host",
          "client",
          "protocol",
          "method",
          "target",
          "status");
  private static final int MAX_VALUE_LENGTH = 360;
  private static final String HEAD =
      """
      <!doctype html><html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width">
      <meta name="color-scheme" content="light dark"><title>Logs</title>
      <style>
        body { font: 14px/1.4 system-ui; margin: 1rem } input { width: 60% ; font: inherit } table { border-collapse: collapse; width: 100% }
        td { border-top: 1px solid #8884; padding: .3rem .6rem; vertical-align: top; white-space: nowrap } td:last-child { white-space: normal }
        small { opacity: .75; overflow-wrap: anywhere } .ERROR { color: #e33 } .WARN { color: #c80 }
        @media (max-width: 600px) { tr { display: flex; flex-wrap: wrap; border-top: 1px solid #8884 } td { border: 0 } td:last-child { width: 100%; overflow-wrap: anywhere } }
      </style>
      """;

  private LogPage() {}

  static String render(LogIndex index, String query) {
    StringBuilder page = new StringBuilder(HEAD);
    page.append("<form><label>OpenSearch: <input name=q value=\"")
        .append(htmlEscape(query))
        .append("\"></label> <button>Search</button></form><p><table>");
    try {
      List<JsonNode> lines = index.search(query);
      for (int i = lines.size() - 1; i >= 0; i--) {
        appendRow(page, lines.get(i));
      }
    } catch (IOException e) {
      page.append("<tr><td>").append(htmlEscape(e.toString()));
    }
    return page.append("</table>").toString();
  }

  private static void appendRow(StringBuilder page, JsonNode line) {
    String level = text(line.path("log.level"));
    page.append("<tr><td>")
        .append(text(line.path("@timestamp")).replaceFirst(".*T(.{12}).*", "$1"));
    page.append("<td class=\"").append(level).append("\">").append(level);
    page.append("<td>").append(text(line.path("service.name")));
    page.append("<td>").append(text(line.path("message"))).append("<br><small>");
    line.forEachEntry((key, value) -> {
      if (!HIDDEN.contains(key)) {
        page.append("<b>").append(htmlEscape(key)).append("</b> ").append(text(value)).append(' ');
      }
    });
    page.append("</small>");
  }

  private static String text(JsonNode value) {
    String text = value.isContainer() ? value.toString() : value.asString("");
    return htmlEscape(text.substring(0, Math.min(text.length(), MAX_VALUE_LENGTH)));
  }
}
