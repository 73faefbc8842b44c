package io.ashlar.examples.shop.monitoring;

import io.ashlar.examples.shop.observe.Http;
import java.io.IOException;
import java.net.URI;
import java.time.Instant;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** The HTTP API of a Prometheus server. */
record Prometheus(URI url) {
  List<JsonNode> query(String expression) throws IOException {
    return Http.get(url.resolve("/api/v1/query?query=" + Http.encode(expression)))
        .at("/data/result")
        .valueStream()
        .toList();
  }

  List<String> firing() throws IOException {
    return query("count by (alertname) (ALERTS{alertstate=\"firing\"})").stream()
        .map(alert -> alert.at("/metric/alertname").asString())
        .toList();
  }

  /** Returns the trace ids of the calls that took at least some seconds. */
  List<String> exemplars(String buckets, Instant since, double minSeconds) throws IOException {
    return Http.get(
            url.resolve(
                "/api/v1/query_exemplars?start=" + since + "&query=" + Http.encode(buckets)))
        .path("data")
        .valueStream()
        .flatMap(series -> series.get("exemplars").valueStream())
        .filter(exemplar -> Double.parseDouble(exemplar.get("value").asString()) >= minSeconds)
        .map(exemplar -> exemplar.at("/labels/trace_id").asString())
        .toList();
  }
}
