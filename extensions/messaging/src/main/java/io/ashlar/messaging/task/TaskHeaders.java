package io.ashlar.messaging.task;

import io.ashlar.messaging.Envelope;
import io.ashlar.messaging.format.OutboxHeaders;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;

/** Stores a task's type and its trace context in one field. */
final class TaskHeaders {
  private static final Set<String> EXCLUDED_HEADERS =
      Set.of(
          Envelope.ID,
          Envelope.PRODUCED_AT,
          Envelope.SOURCE,
          OutboxHeaders.SPEC_VERSION,
          OutboxHeaders.ISSUED_FOR,
          TaskOptions.ID,
          TaskOptions.AT,
          TaskOptions.DELAY);

  private TaskHeaders() {}

  /** Returns a line {@code name:value} for each header that is not an option of the task. */
  static String encode(Map<String, String> headers) {
    StringJoiner lines = new StringJoiner("\n");
    headers.forEach((name, value) -> {
      if (!EXCLUDED_HEADERS.contains(name)) {
        lines.add((name + ":" + value).replace('\n', ' '));
      }
    });
    return lines.toString();
  }

  static Map<String, String> decode(String encoded) {
    Map<String, String> headers = new HashMap<>();
    for (String line : encoded.split("\n", -1)) {
      int colon = line.indexOf(':');
      if (colon > 0) {
        headers.put(line.substring(0, colon), line.substring(colon + 1));
      }
    }
    return headers;
  }
}
