package io.ashlar.logging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import java.io.IOException;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.slf4j.event.KeyValuePair;
import tools.jackson.databind.JsonNode;

class JsonLineEncoderTest {
  private final LoggerContext context = Logs.context();
  private final JsonLineEncoder encoder = new JsonLineEncoder();

  private JsonNode encode(String message, Throwable failure, KeyValuePair... pairs) {
    LoggingEvent event =
        new LoggingEvent("", context.getLogger("a"), Level.INFO, message, failure, null);
    List.of(pairs).forEach(event::addKeyValuePair);
    String line = new String(encoder.encode(event), UTF_8);
    assertThat(line.split("\\R", -1)).hasSize(2).endsWith("");
    return Logs.JSON.readTree(line);
  }

  @Test
  void messageCannotForgeALine() {
    String message =
        "a\"}\n{\"level\":\"ERROR\"\r\t\\ \0 \u001b \u0085 "
            + (char) 0x2028
            + (char) 0x2029
            + " é😀";

    assertThat(encode(message, null).get("message").asString()).isEqualTo(message);
  }

  @Test
  void recordThatIsAnEntryIsMaskedByItsKey() {
    Object[] arguments = {new Transcript.Header("Authorization", "Bearer hunter2")};
    LoggingEvent event =
        new LoggingEvent("", context.getLogger("a"), Level.INFO, "sent {}", null, arguments);

    assertThat(Logs.JSON.readTree(encoder.encode(event)).get("message").asString())
        .isEqualTo("sent Header[name=Authorization, text=***]");
  }

  @Test
  void recordThatIsAnEntryIsAlsoMaskedByItsFields() {
    record Login(String getKey, String getValue, String password)
        implements Map.Entry<String, String> {
      @Override
      public String setValue(String value) {
        throw new UnsupportedOperationException();
      }
    }
    Object[] arguments = {new Login("user", "ann", "hunter2")};
    LoggingEvent event =
        new LoggingEvent("", context.getLogger("a"), Level.INFO, "{}", null, arguments);

    assertThat(Logs.JSON.readTree(encoder.encode(event)).get("message").asString())
        .endsWith("ann, password=***]");
  }

  @Test
  void recordIsMaskedInItsOwnTextAndAmongTheArgumentsOfAMessage() {
    record Card(String iban, String token) {
      @Override
      public String toString() {
        return "card " + token;
      }
    }
    Object[] arguments = {new Card("hidden on purpose", "tok_1"), Map.of("pwd", "hunter2")};
    LoggingEvent event =
        new LoggingEvent("", context.getLogger("a"), Level.INFO, "{} of {}", null, arguments);

    assertThat(Logs.JSON.readTree(encoder.encode(event)).get("message").asString())
        .isEqualTo("card *** of {pwd=***}");
  }

  @Test
  void secretsThatOverlapOrTouchBecomeOneMask() {
    record Card(String token, String secret, String password) {
      @Override
      public String toString() {
        return "card 1234567890 of ada";
      }
    }
    Object[] arguments = {new Card("123456", "5678", "90")};
    LoggingEvent event =
        new LoggingEvent("", context.getLogger("a"), Level.INFO, "{}", null, arguments);

    assertThat(Logs.JSON.readTree(encoder.encode(event)).get("message").asString())
        .isEqualTo("card *** of ada");
  }

  @Test
  void textIsNotSearched() {
    assertThat(encode("password=hunter2", null).get("message").asString())
        .isEqualTo("password=hunter2");
  }

  @Test
  void longStackTraceKeepsItsRootCause() {
    Exception root = new Exception("root cause");

    JsonNode line = encode("a", new Exception("x".repeat(100_000), root));

    assertThat(line.get("error.stack_trace").asString())
        .contains("characters omitted", "root cause");
  }

  @Test
  void anyKeyAndValueGiveValidJson() {
    Object broken =
        new Object() {
          @Override
          public String toString() {
            throw new StackOverflowError();
          }
        };
    context.getMDCAdapter().put("user", "from the MDC");

    JsonNode line =
        encode(
            null,
            null,
            new KeyValuePair("service", 3L),
            new KeyValuePair("user", "ann"),
            new KeyValuePair("", true),
            new KeyValuePair(null, null),
            new KeyValuePair("share", 0.5),
            new KeyValuePair("inputTokens", 0.1f),
            new KeyValuePair("ids", new int[] {1, 2}),
            new KeyValuePair("small", (short) 1),
            new KeyValuePair("rate", Double.NaN),
            new KeyValuePair("broken", broken));

    assertThat(line.toString())
        .contains(
            "\"log.level\":\"INFO\"",
            "\"service_\":3",
            "\"user\":\"ann\"",
            "\"_\":true",
            "\"null\":null")
        .contains(
            "\"share\":0.5",
            "\"inputTokens\":0.1",
            "\"ids\":[1,2]",
            "\"small\":1",
            "\"rate\":\"NaN\"",
            "threw class java.lang.StackOverflowError");
  }

  @Test
  void traceComesFromOpenTelemetryOrFromTraceparent() {
    context
        .getMDCAdapter()
        .put("traceparent", "00-" + "a".repeat(32) + "-" + "b".repeat(16) + "-01");
    assertThat(encode("a", null).get("trace.id").asString()).isEqualTo("a".repeat(32));

    context.getMDCAdapter().put("trace_id", "c");
    context.getMDCAdapter().put("span_id", "d");
    assertThat(encode("a", null).toString()).endsWith("\"trace.id\":\"c\",\"span.id\":\"d\"}");
  }

  @Test
  void rejectsABlankSecret() {
    assertThatIllegalArgumentException().isThrownBy(() -> encoder.addSecret(" "));
  }

  @Test
  void writesTheElasticCommonSchema() {
    assertThat(encode("a", new IOException("reset")).propertyNames())
        .containsExactly(
            "@timestamp",
            "log.level",
            "message",
            "ecs.version",
            "service.name",
            "log.logger",
            "process.thread.name",
            "error.type",
            "error.message",
            "error.stack_trace");
  }

  @Test
  void nestedValuesKeepTheirStructureButNoSecret() {
    Object order =
        Map.of("lines", List.of(Map.of("cents", 7), Map.of("apiKey", List.of("hunter2"))));
    assertThat(encode("a", null, new KeyValuePair("input", new char[1])).get("input").asString())
        .isEqualTo("***");

    assertThat(encode("a", null, new KeyValuePair("order", order)).get("order"))
        .hasToString("{\"lines\":[{\"cents\":7},{\"apiKey\":\"***\"}]}");
  }

  @Test
  void hugeAndCyclicValuesAreCutOff() {
    Map<Integer, Object> cyclic = new HashMap<>();
    IntStream.range(0, 100).forEach(key -> cyclic.put(key, cyclic));

    for (Object value : List.of(cyclic, Collections.nCopies(Integer.MAX_VALUE, 1))) {
      assertThat(encode("a", null, new KeyValuePair("value", value)).toString())
          .contains("[omitted]")
          .hasSizeLessThan(2 * ValueSanitizer.MAX_LENGTH);
    }
  }
}
