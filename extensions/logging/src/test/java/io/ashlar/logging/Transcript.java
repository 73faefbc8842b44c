package io.ashlar.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.LoggingEvent;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.MarkerFactory;
import org.slf4j.event.KeyValuePair;

/**
 * Prints the lines of generated events, so that {@code .ci/compatibility/check} can compare two
 * builds. No two secrets touch or overlap. The argument is the seed.
 */
final class Transcript {
  private static final List<String> PLAIN_KEYS =
      List.of("user", "shipping", "fencingToken", "service", "", "a\"b\n", "订单", "k".repeat(200));
  private static final List<String> SECRET_KEYS =
      List.of("password", "X-Api-Key", "newCardNumber", "k".repeat(200) + "Token");
  private static final List<String> PIECES =
      List.of("a", " ", "\"", "\\", "\n", "\r", "\t", "\0", "\177", "\205", "é", "😀", "\ud800");

  private final Random random;

  private Transcript(long seed) {
    random = new Random(seed);
  }

  private record Plain(long id, String name) {}

  /** Its fields look harmless, but it is also an entry whose key may name a secret. */
  record Header(String name, String text) implements Map.Entry<String, String> {
    @Override
    public String getKey() {
      return name;
    }

    @Override
    public String getValue() {
      return text;
    }

    @Override
    public String setValue(String value) {
      throw new UnsupportedOperationException();
    }
  }

  private record Login(String user, String password, int inputTokens, Object more) {}

  /** Prints its secrets without their names. */
  private record Card(String token, String secret, Login[] owners) {
    @Override
    public String toString() {
      return "card " + token + " " + secret + List.of(owners);
    }
  }

  static void main(String[] arguments) throws IOException {
    Transcript events = new Transcript(Long.parseLong(arguments[0]));
    JsonLineEncoder encoder = new JsonLineEncoder();
    encoder.setService("shop");
    encoder.addSecret("card_number");
    for (int i = 0; i < 5_000; i++) {
      System.out.write(encoder.encode(events.event()));
    }
    System.out.flush();
  }

  private LoggingEvent event() {
    Throwable failure = null;
    if (random.nextInt(10) == 0) {
      failure = new IllegalStateException(text());
      failure.setStackTrace(new StackTraceElement[] {new StackTraceElement("A", "b", "A.java", 1)});
    }
    Object[] arguments = {value(0), value(0)};
    LoggingEvent event =
        new LoggingEvent(
            "", Logs.context().getLogger("a"), Level.INFO, text() + "{} {}", failure, arguments);
    event.setInstant(Instant.ofEpochSecond(random.nextInt(), random.nextInt(1_000_000_000)));
    event.setThreadName(text());
    Map<String, String> mdc = new LinkedHashMap<>();
    fields(0).forEach((key, value) -> mdc.put(key, text()));
    mdc.put(
        pick(List.of("traceId", "trace_id", "traceparent", "other")),
        pick(List.of("abc", "00-" + "a".repeat(32) + "-" + "b".repeat(16) + "-01")));
    event.setMDCPropertyMap(mdc);
    fields(0).forEach((key, value) -> event.addKeyValuePair(new KeyValuePair(key, value)));
    if (random.nextInt(10) == 0) {
      event.addMarker(MarkerFactory.getMarker("audit"));
    }
    return event;
  }

  private Object value(int depth) {
    return switch (random.nextInt(depth < 4 ? 12 : 5)) {
      case 0 -> text();
      case 1 -> pick(List.of(1, 2L, 0.5, Double.NaN, BigDecimal.TEN, true, Level.WARN));
      case 2 -> new Plain(random.nextInt(), text());
      case 3 -> random.nextInt(50) == 0 ? text().repeat(10_000) : "short";
      case 4 -> "" + (char) (0x2027 + random.nextInt(4));
      case 5 -> login(depth);
      case 6 -> new Card(secret(), secret(), new Login[] {login(depth)});
      case 7 -> fields(depth + 1);
      case 8 -> Optional.of(value(depth + 1));
      case 9 ->
          random.nextBoolean()
              ? Map.entry(pick(SECRET_KEYS), secret())
              : new Header(pick(SECRET_KEYS), secret());
      default -> new ArrayList<>(Stream.generate(() -> value(depth + 1)).limit(2).toList());
    };
  }

  private Login login(int depth) {
    return new Login(text(), secret(), random.nextInt(9), value(depth + 1));
  }

  private Map<String, Object> fields(int depth) {
    Map<String, Object> fields = new LinkedHashMap<>();
    for (int left = random.nextInt(4); left > 0; left--) {
      if (random.nextInt(3) == 0) {
        fields.put(pick(SECRET_KEYS), secret());
      } else {
        // The numbers give more keys than the encoder remembers.
        String suffix = random.nextBoolean() ? "" : Integer.toString(random.nextInt(5_000));
        fields.put(pick(PLAIN_KEYS) + suffix, value(depth + 1));
      }
    }
    return fields;
  }

  /** Returns a secret that may repeat an earlier one, and whose brackets prevent an overlap. */
  private String secret() {
    return "<" + random.nextInt(30) + ">";
  }

  private String text() {
    return Stream.generate(() -> pick(PIECES))
        .limit(random.nextInt(6))
        .collect(Collectors.joining());
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
