package io.ashlar.network.codec;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.Year;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** A value with every kind of type. */
public final class Samples {
  enum Color {
    RED,
    @Default
    OTHER
  }

  sealed interface Figure {}

  record Circle(double radius) implements Figure {}

  record Group(List<Figure> parts) implements Figure {}

  record Box<T>(T content) {}

  static final class Bean {
    private int count = 3;
  }

  public record Everything(
      boolean flag,
      byte tiny,
      short small,
      char letter,
      int number,
      long id,
      float ratio,
      double negativeZero,
      String text,
      byte[] bytes,
      UUID uuid,
      BigInteger huge,
      BigDecimal amount,
      Instant instant,
      Duration duration,
      LocalDate date,
      LocalTime time,
      LocalDateTime dateTime,
      OffsetDateTime offsetTime,
      ZonedDateTime zonedTime,
      URI uri,
      Year year,
      Color color,
      Figure figure,
      Box<String> label,
      Box<Integer> size,
      Bean bean,
      int[] numbers,
      Set<String> tags,
      List<List<Integer>> matrix,
      List<Optional<String>> gaps,
      Map<String, List<Long>> byName,
      Map<Color, Integer> byColor,
      Map<Circle, String> byCircle,
      Optional<String> absent,
      Optional<Integer> present,
      @Default String unset) {}

  public static final Everything EVERYTHING =
      new Everything(
          true,
          (byte) -1,
          (short) 2,
          'é',
          0,
          1234567890123456789L,
          0.1f,
          -0.0,
          "grüße",
          new byte[] {1, -2},
          new UUID(1, 2),
          BigInteger.TEN.pow(30),
          new BigDecimal("10.10"),
          Instant.ofEpochSecond(-1, 5),
          Duration.ofMillis(-1_500),
          LocalDate.EPOCH,
          LocalTime.NOON,
          LocalDateTime.parse("2026-01-01T00:30"),
          OffsetDateTime.parse("2026-01-01T00:30+02:00"),
          ZonedDateTime.parse("2026-01-01T00:30+01:00[Europe/Oslo]"),
          URI.create("urn:a"),
          Year.of(2026),
          Color.RED,
          new Group(List.of(new Circle(1.5))),
          new Box<>("a"),
          new Box<>(1),
          new Bean(),
          new int[] {1, 2},
          Set.of("a"),
          List.of(List.of(), List.of(1)),
          List.of(Optional.empty(), Optional.of("a")),
          Map.of("", List.of(1L)),
          Map.of(Color.RED, 0),
          Map.of(new Circle(2), "a"),
          Optional.empty(),
          Optional.of(0),
          null);

  private Samples() {}
}
