package io.ashlar.examples.shop.observe;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.net.URI;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The index {@code logs} in OpenSearch. The id of a document is derived from its line, so a batch
 * that is sent again creates no duplicates. Thread-safe.
 */
public final class LogIndex {
  /** The query behind the gauge {@code shop.logs.recent.errors}. */
  private static final String RECENT_ERRORS = "log.level:ERROR AND @timestamp:[now-1m TO *]";

  /**
   * Unknown fields are keywords. With the default mapping, the first value would fix the type, and
   * lines with another type would be rejected.
   */
  private static final String MAPPING =
      """
      {"settings": {"number_of_replicas": 0, "refresh_interval": "2s", "translog.durability": "async"},
       "mappings": {
         "date_detection": false,
         "dynamic_templates": [
           {"objects": {"match_mapping_type": "object", "mapping": {"type": "object"}}},
           {"values": {"match": "*", "mapping": {"type": "keyword", "ignore_above": 256}}}],
         "properties": {"@timestamp": {"type": "date"}, "message": {"type": "text"}, "cause": {"type": "text"}, "error.stack_trace": {"type": "text"}}}}
      """;

  private static final Pattern TRACE_ID = Pattern.compile("\\b[0-9a-f]{32}\\b");
  private static final JsonMapper JSON = JsonMapper.shared();

  private final URI index;
  private final Counter shipped;
  private final Counter rejected;

  /** Registers the meters of the index on a server. */
  public LogIndex(URI server, MeterRegistry meters) {
    index = server.resolve("/logs/");
    shipped = meters.counter("shop.logs", "result", "shipped");
    rejected = meters.counter("shop.logs", "result", "rejected");
    Gauge.builder("shop.logs.recent.errors", this::recentErrors)
        .description("Lines in OpenSearch that match " + RECENT_ERRORS)
        .register(meters);
  }

  void create() throws IOException {
    Http.send("PUT", index, MAPPING);
  }

  /**
   * Indexes lines, and throws if they must be sent again. A line that the server rejects as invalid
   * is counted and dropped.
   */
  void add(List<LogTail.Line> lines) throws IOException {
    StringBuilder bulk = new StringBuilder();
    for (LogTail.Line line : lines) {
      UUID id =
          UUID.nameUUIDFromBytes((source(line) + line.offset() + line.text()).getBytes(UTF_8));
      bulk.append("{\"index\":{\"_id\":\"")
          .append(id)
          .append("\"}}\n")
          .append(document(line))
          .append('\n');
    }
    int invalid = 0;
    for (JsonNode item : Http.send("POST", index.resolve("_bulk"), bulk.toString()).path("items")) {
      int status = item.at("/index/status").asInt(0);
      if (status == 400) {
        invalid++;
      } else if (status / 100 != 2) {
        throw new IOException("OpenSearch has not stored a line: " + item);
      }
    }
    rejected.increment(invalid);
    shipped.increment(lines.size() - invalid);
  }

  /** Converts a line of any log format to a document with a common set of main fields. */
  static ObjectNode document(LogTail.Line line) {
    ObjectNode document = parse(line.text());
    if (document.has("requestId")) {
      // The proxy's access log. The query string is removed, because it may contain secrets.
      String path = document.path("target").asString("").replaceFirst("\\?.*", "");
      document
          .put("target", path)
          .put("service.name", "proxy")
          .set("@timestamp", document.remove("time"));
      document.put(
          "message",
          document.path("method").asString("") + " " + path + " " + document.path("status"));
    }
    if (!document.has("@timestamp")) { // Tomcat's access log, or a line that a crash has torn.
      document
          .put("@timestamp", Instant.now().toString())
          .put("service.name", source(line))
          .put("message", line.text());
    }
    Matcher trace =
        TRACE_ID.matcher(
            document.path("traceparent").asString(document.has("log.logger") ? "" : line.text()));
    if (!document.has("trace.id") && trace.find()) {
      document.put("trace.id", trace.group());
    }
    return document;
  }

  static ObjectNode parse(String text) {
    try {
      return text.startsWith("{") ? (ObjectNode) JSON.readTree(text) : JSON.createObjectNode();
    } catch (JacksonException malformed) {
      return JSON.createObjectNode();
    }
  }

  /** Returns the part of the file's name that a rotation leaves unchanged. */
  private static String source(LogTail.Line line) {
    return line.file().getFileName().toString().replaceFirst("\\..*", "");
  }

  /** Returns the latest 200 lines that match a query in Lucene's syntax, the newest first. */
  public List<JsonNode> search(String query) throws IOException {
    JsonNode result =
        Http.get(index.resolve("_search?size=200&sort=@timestamp:desc&q=" + Http.encode(query)));
    return result.at("/hits/hits").valueStream().map(hit -> hit.get("_source")).toList();
  }

  private double recentErrors() {
    try {
      return Http.get(index.resolve("_count?q=" + Http.encode(RECENT_ERRORS)))
          .path("count")
          .asDouble();
    } catch (IOException e) {
      return Double.NaN;
    }
  }
}
