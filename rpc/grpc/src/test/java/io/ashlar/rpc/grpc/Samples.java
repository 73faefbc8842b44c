package io.ashlar.rpc.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.network.codec.Default;
import io.ashlar.rpc.CloseableIterator;
import io.ashlar.rpc.RpcException;
import io.ashlar.rpc.RpcName;
import io.ashlar.rpc.StatusCode;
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
import java.util.StringJoiner;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** A service with every kind of type and stream. */
final class Samples {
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

  record Everything(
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
      Box<Void> nothing,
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

  static final Everything EVERYTHING =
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
          new Box<>(null),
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

  @RpcName("demo.Types")
  interface Types {
    Everything sample();

    boolean isSample(Everything value);

    int add(int left, @Default("1") int right);

    void fail(StatusCode code);

    CloseableIterator<Long> count(long limit);

    String join(String separator, CloseableIterator<String> words);

    CloseableIterator<Box<byte[]>> echo(CloseableIterator<Box<byte[]>> boxes);
  }

  static final class Handler implements Types {
    final AtomicLong counted = new AtomicLong();
    final CompletableFuture<Boolean> countClosed = new CompletableFuture<>();

    @Override
    public Everything sample() {
      return EVERYTHING;
    }

    @Override
    public boolean isSample(Everything value) {
      assertThat(value)
          .usingRecursiveComparison()
          .withComparatorForType((one, other) -> one.doubleValue() == other ? 0 : 1, Double.class)
          .isEqualTo(EVERYTHING);
      return true;
    }

    @Override
    public int add(int left, int right) {
      return left + right;
    }

    @Override
    public void fail(StatusCode code) {
      throw new RpcException(code, "on purpose");
    }

    @Override
    public CloseableIterator<Long> count(long limit) {
      return CloseableIterator.of(
          Stream.generate(counted::incrementAndGet)
              .limit(limit)
              .onClose(() -> countClosed.complete(true)));
    }

    @Override
    public String join(String separator, CloseableIterator<String> words) {
      StringJoiner joined = new StringJoiner(separator);
      words.forEachRemaining(joined::add);
      return joined.toString();
    }

    @Override
    public CloseableIterator<Box<byte[]>> echo(CloseableIterator<Box<byte[]>> boxes) {
      return boxes;
    }
  }

  private Samples() {}
}
