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
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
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

  @ParameterizedTest
  @ValueSource(
      strings = {
        "password=hunter2",
        "jwt.secret.key=hunter2",
        "SECRET_KEY_FOR_PAYMENT_GATEWAY  = hunter2",
        "Login[user=ann, newPassword=x,hunter2]",
        "GET /login?client_secret=hunter2&next=home",
        "{\"apiKey\" : \"a \\\" hunter2\"}",
        "{\\\"password\\\":\\\"a hunter2\\\"}",
        "{\"password\":\"unterminated hunter2",
        "password: 'a hunter2'",
        "X-Api-Key:[a, hunter2]",
        "Authorization: Basic hunter2",
        "Set-Cookie: a=b; SESSION=hunter2",
        "sent Bearer hunter2hunter2",
        "got eyJhbGciOiJSUzI1NiJ9.eyJzdWIifQ.hunter2",
        "redis://:p@hunter2@cache:6379",
        "jdbc:postgresql://db/shop?user=shop&password=hunter2",
        "-----BEGIN PRIVATE KEY-----\nMIIEvQIBADANBgkqhkiG\nhunter2\n-----END PRIVATE KEY-----",
        "IBAN=hunter2",
        "newCardNumber=hunter2",
        "card-numbers=hunter2",
        "PINCode=hunter2",
        "password:\n  hunter2",
        "Login[password=correct horse hunter2, user=a]",
        "password=a&hunter2",
        "password => hunter2",
        "user[password]=hunter2",
        "user%5Bpassword%5D=hunter2",
        "token.value=hunter2",
        "-----BEGIN PGP PRIVATE KEY BLOCK-----\n\nlQOYBFlQOYBFlQOYBF\nhunter2\n",
        "<wsse:Password Type=\"x\">hunter2</wsse:Password>",
        "-----BEGIN PGP PRIVATE KEY BLOCK-----\nVersion: GnuPG v2\n\nhunter2\n-----END",
        "-----BEGIN RSA PRIVATE KEY-----\\nProc-Type: 4,ENCRYPTED\\n\\nhunter2",
        "<client-secret>hunter2</client-secret>",
        "<password><![CDATA[hunter2]]></password>",
        "<password>\n  a\n  hunter2\n</password>",
        "<password>\n  hunter2",
        "{\"jwt.secret.value\":\"hunter2\"}",
        "params['password']=hunter2",
        "run --db-password hunter2",
        "next=%2Fa%3Ftoken%3Dhunter2"
      })
  void masksASecretEverywhere(String text) {
    List.of("iban", "card_number", "PIN").forEach(encoder::addSecret);
    context.getMDCAdapter().put("request", text);

    JsonNode line =
        encode(
            text,
            new IllegalStateException("outer", new Error(text)),
            new KeyValuePair("body", List.of(text)));

    assertThat(line.toString()).doesNotContain("hunter2").contains("***");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "the password is wrong",
        "https://shop:8443/users/ann@shop.example",
        "user=ann took 5 tokens",
        "fencing token=42",
        "at a.TokenService.run(TokenService.java:42)",
        "shipping=express PING=3",
        "a.BadCredentialsException: expired at noon",
        "GET /reset?token=*** HTTP/1.1 500"
      })
  void leavesOtherTextAlone(String text) {
    encoder.addSecret("PIN");

    assertThat(encode(text, null).get("message").asString()).isEqualTo(text);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"password", "password=\"\\\"", "eyJ", "eyJa.", "://a:", "bearer ", "token='"})
  @Timeout(60)
  void hostileTextIsTruncatedAndNeedsNoStack(String piece) {
    assertThat(encode(piece.repeat(500_000), null).get("message").asString())
        .hasSizeLessThan(2 * ValueSanitizer.MAX_LENGTH);
  }

  @Test
  void longStackTraceKeepsItsRootCause() {
    Exception root = new Exception("root cause");

    JsonNode line = encode("a", new Exception("x".repeat(100_000), root));

    assertThat(line.get("error.stack_trace").asString())
        .contains("characters omitted", "root cause");
  }

  /** The type argument was once taken for an XML element that contains the whole stack trace. */
  @Test
  void genericTypeInAMessageDoesNotMaskTheStackTrace() {
    Exception failure = new Exception("no List<Token> found", new Exception("root cause"));

    assertThat(encode("a", failure).get("error.stack_trace").asString()).contains("root cause");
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
