package io.ashlar.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.ashlar.network.codec.Codec;
import io.ashlar.network.codec.CompactCodec;
import io.ashlar.network.codec.JsonCodec;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Path;
import java.time.*;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.*;
import java.util.ArrayList;
import java.util.Currency;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Each type arrives unchanged through each codec, as an argument and as a result. */
class CodecContractTest {
  public static final class Bean {
    private String name;

    public String getName() {
      return name;
    }

    public void setName(String name) {
      this.name = name;
    }
  }

  /** JSON needs the annotations, the compact codec does not. */
  @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
  @JsonSubTypes({@JsonSubTypes.Type(Card.class), @JsonSubTypes.Type(Cash.class)})
  public sealed interface Payment {}

  public record Card(String number) implements Payment {}

  public record Cash(BigDecimal amount) implements Payment {}

  public record Page<T>(List<T> entries) {}

  public record Result<T>(int code, T data) {}

  public interface Echo {
    Result<Void> envelope(Result<Void> value);

    Bean bean(Bean value);

    Payment sealed(Payment value);

    List<Payment> sealedList(List<Payment> value);

    Page<Card> generic(Page<Card> value);

    BigDecimal decimal(BigDecimal value);

    BigInteger integer(BigInteger value);

    long number(long value);

    double real(double value);

    String text(String value);

    byte[] bytes(byte[] value);

    UUID uuid(UUID value);

    URI uri(URI value);

    Currency currency(Currency value);

    Instant instant(Instant value);

    Duration duration(Duration value);

    LocalDateTime local(LocalDateTime value);

    OffsetDateTime offset(OffsetDateTime value);

    ZonedDateTime zoned(ZonedDateTime value);

    DayOfWeek constant(DayOfWeek value);

    Optional<String> optional(Optional<String> value);

    Map<Long, List<String>> map(Map<Long, List<String>> value);
  }

  private static Map<String, Object> samples() {
    Bean bean = new Bean();
    bean.setName("Ada");
    LocalDateTime time = LocalDateTime.of(2026, 2, 28, 23, 59, 59, 1);
    return Map.ofEntries(
        Map.entry("envelope", new Result<Void>(204, null)),
        Map.entry("bean", bean),
        Map.entry("sealed", new Cash(new BigDecimal("19.90"))),
        Map.entry("sealedList", new ArrayList<>(List.of(new Card("1")))),
        Map.entry("generic", new Page<>(List.of(new Card("1")))),
        Map.entry("decimal", new BigDecimal("12345678901234567.10")),
        Map.entry("integer", BigInteger.TWO.pow(100)),
        Map.entry("number", Long.MIN_VALUE),
        Map.entry("real", 0.1),
        Map.entry("text", "\"é\n✓"),
        Map.entry("bytes", new byte[] {0, -1}),
        Map.entry("uuid", new UUID(1, 2)),
        Map.entry("uri", URI.create("a:b")),
        Map.entry("currency", Currency.getInstance("EUR")),
        Map.entry("instant", Instant.ofEpochSecond(1, 1)),
        Map.entry("duration", Duration.ofNanos(1)),
        Map.entry("local", time),
        Map.entry("offset", time.atOffset(ZoneOffset.ofHours(5))),
        Map.entry("zoned", time.atZone(ZoneId.of("Europe/Paris"))),
        Map.entry("constant", DayOfWeek.MONDAY),
        Map.entry("optional", Optional.of("a")),
        Map.entry("map", Map.of(1L, List.of())));
  }

  @RegisterExtension final Resources resources = new Resources();

  static Stream<Codec> codecs() {
    return Stream.of(CompactCodec.ofDefaults(), JsonCodec.ofDefaults());
  }

  @ParameterizedTest
  @MethodSource("codecs")
  void argumentAndResultArriveUnchanged(Codec codec) throws Exception {
    AtomicReference<Object> received = new AtomicReference<>();
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          received.set(arguments[0]);
          return samples().get(method.getName());
        };
    Echo served =
        (Echo)
            Proxy.newProxyInstance(
                Echo.class.getClassLoader(), new Class<?>[] {Echo.class}, handler);
    RpcServer server =
        resources.closing(RpcServer.builder().codec(codec).service(Echo.class, served).build());
    Echo echo =
        resources
            .closing(RpcClient.builder().codec(codec).address("localhost", server.port()).build())
            .service(Echo.class);

    for (Method method : Echo.class.getMethods()) {
      Object value = samples().get(method.getName());
      Object result = method.invoke(echo, value);

      assertThat(List.of(received.get(), result))
          .as(method.getName())
          .usingRecursiveComparison()
          .isEqualTo(List.of(value, value));
    }
  }

  public interface Pages {
    CloseableIterator<String> repeat(String page, int times);
  }

  /** A stream decodes its messages in place, in the middle of a frame. */
  @ParameterizedTest
  @MethodSource("codecs")
  void streamDeliversMessagesOfAnySize(Codec codec) {
    Pages served = (page, times) -> CloseableIterator.of(Collections.nCopies(times, page).stream());
    RpcServer server =
        resources.closing(RpcServer.builder().codec(codec).service(Pages.class, served).build());
    Pages pages =
        resources.closing(Resources.clientOf(server).codec(codec).build()).service(Pages.class);

    for (int size : List.of(0, 100, 8_000, 9_000, 20_000, 50_000, 200_000)) {
      String page = "x".repeat(size);
      try (CloseableIterator<String> received = pages.repeat(page, 10)) {
        assertThat(received).toIterable().hasSize(10).allMatch(page::equals);
      }
    }
  }

  public interface Documents {
    Path find();
  }

  @Test
  void methodIsOfferedInTheCodecsThatCanEncodeIt() {
    JsonCodec json =
        JsonCodec.of(
            CompactCodec.ofDefaults()
                .withConverter(Path.class, String.class, Path::toString, Path::of));
    RpcServer server =
        resources.closing(
            RpcServer.builder().codec(json).service(Documents.class, () -> Path.of("a")).build());
    RpcClient client =
        resources.closing(
            RpcClient.builder().codec(json).address("localhost", server.port()).build());

    assertThat(client.service(Documents.class).find()).hasToString("a");
  }
}
