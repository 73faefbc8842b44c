package io.ashlar.logging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.Seeds;
import io.ashlar.testkit.random.Weight;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.event.KeyValuePair;
import tools.jackson.databind.JsonNode;

/** Encodes random events, and compares what a JSON parser reads with the expected tree. */
class RandomEventsTest {
  private static final List<String> SECRET_KEYS =
      List.of(
          "password",
          "DB_PASSWD",
          "passphrase",
          "pwd",
          "clientSecret",
          "card-token",
          "credentials",
          "X-Api-Key",
          "access_key",
          "privateKey",
          "session.id",
          "Authorization",
          "Set-Cookie",
          "newCardNumber",
          "PINCode");
  private static final List<String> PLAIN_KEYS =
      List.of("user", "shipping", "fencingToken", "a\"b\n", "订单");
  private static final int MAX_DEPTH = 4;
  private static final List<String> PIECES =
      List.of(
          "a",
          " ",
          "\"",
          "\\",
          "\n",
          "\r",
          "\t",
          "\0",
          "\u0085",
          "" + (char) 0x2028,
          "é",
          "😀",
          "}",
          "password=x");

  private final Set<String> sampled = new TreeSet<>();

  /** A logged value, and the value that must appear in the line. */
  private record Value(Object logged, Object expected) {}

  @Seeds(5)
  void eventIsOneLineWithExactlyTheListedKeysMasked(RandomGenerator random) {
    JsonLineEncoder encoder = new JsonLineEncoder();
    List.of("card_number", "PIN").forEach(encoder::addSecret);
    for (int i = 0; i < 300; i++) {
      LoggerContext context = Logs.context();
      String message = text(random);
      String traceId = Long.toHexString(random.nextLong());
      context.getMDCAdapter().put("traceId", traceId);
      LoggingEvent event =
          new LoggingEvent(
              "", context.getLogger("a"), Level.INFO, message, new Error(message), null);
      Map<String, Object> expected =
          new HashMap<>(Map.of("message", message, "error.message", message, "trace.id", traceId));
      Value fields = map(random, 0);
      ((Map<?, ?>) fields.logged())
          .forEach((key, value) -> {
            if (value instanceof String text && random.nextBoolean()) {
              sampled.add("MDC");
              context.getMDCAdapter().put((String) key, text);
            } else {
              event.addKeyValuePair(new KeyValuePair((String) key, value));
            }
          });
      ((Map<?, ?>) fields.expected()).forEach((key, value) -> expected.put((String) key, value));

      String line = new String(encoder.encode(event), UTF_8);

      assertThat(line.split("\\R", -1)).hasSize(2).endsWith("");
      JsonNode parsed = Logs.JSON.readTree(line);
      expected.forEach((key, value) ->
          assertThat(parsed.get(key)).as(line).isEqualTo(Logs.JSON.valueToTree(value)));
    }
    assertThat(sampled)
        .containsAll(SECRET_KEYS)
        .containsAll(PLAIN_KEYS)
        .contains("MDC", "record", "list", "array", "nested secret");
  }

  private Value map(RandomGenerator random, int depth) {
    Map<String, Object> logged = new HashMap<>();
    Map<String, Object> expected = new HashMap<>();
    for (int i = random.nextInt(5); i > 0; i--) {
      boolean isSecret = random.nextBoolean();
      List<String> keys = isSecret ? SECRET_KEYS : PLAIN_KEYS;
      String key = keys.get(random.nextInt(keys.size()));
      Value value = value(random, depth + 1);
      logged.put(key, value.logged());
      expected.put(key, isSecret ? "***" : value.expected());
      sampled.add(isSecret && depth > 0 ? "nested secret" : key);
    }
    return new Value(logged, expected);
  }

  private enum Shape {
    @Weight(3)
    SCALAR,
    MAP,
    RECORD,
    LIST,
    ARRAY
  }

  private Value value(RandomGenerator random, int depth) {
    Shape shape = depth < MAX_DEPTH ? Choices.sample(random, Shape.class) : Shape.SCALAR;
    if (shape == Shape.SCALAR) {
      List<Object> scalars = List.of(text(random), random.nextInt(), random.nextBoolean());
      Object scalar = scalars.get(random.nextInt(scalars.size()));
      return new Value(scalar, scalar);
    } else if (shape == Shape.MAP) {
      return map(random, depth);
    } else if (shape == Shape.RECORD) {
      sampled.add("record");
      return printed(random, random.nextInt(12));
    }
    List<Value> elements =
        Stream.generate(() -> value(random, depth + 1)).limit(random.nextInt(3)).toList();
    List<Object> logged = elements.stream().map(Value::logged).toList();
    sampled.add(shape == Shape.LIST ? "list" : "array");
    return new Value(
        shape == Shape.LIST ? logged : logged.toArray(),
        elements.stream().map(Value::expected).toList());
  }

  private record Login(String user, String password, Object more) {}

  /** Returns a record with secrets at some depth, and its expected text. */
  private static Value printed(RandomGenerator random, int depth) {
    Value inner = depth == 0 ? new Value("end", "end") : printed(random, depth - 1);
    String secret = "a" + "b".repeat(random.nextInt(3));
    List<BiFunction<Object, String, Object>> containers =
        List.of(
            (value, token) -> value,
            (value, token) -> List.of(value),
            (value, token) -> Optional.of(value),
            (value, token) -> new TreeMap<>(Map.of("next", value, "token", token)));
    var container = containers.get(random.nextInt(containers.size()));
    return new Value(
        new Login("ab", secret, container.apply(inner.logged(), secret)),
        new Login("ab", "***", container.apply(inner.expected(), "***")).toString());
  }

  private static String text(RandomGenerator random) {
    return random
        .ints(random.nextInt(6), 0, PIECES.size())
        .mapToObj(PIECES::get)
        .collect(Collectors.joining());
  }
}
