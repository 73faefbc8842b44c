package io.ashlar.rpc.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.ashlar.network.codec.CompactCodec;
import io.ashlar.network.codec.Default;
import io.ashlar.resilience.Outcome;
import io.ashlar.rpc.RpcClient;
import io.ashlar.rpc.RpcException;
import io.ashlar.rpc.RpcName;
import io.ashlar.rpc.RpcServer;
import io.ashlar.rpc.ServerInterceptor;
import io.ashlar.rpc.StatusCode;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.sql.Timestamp;
import java.time.DayOfWeek;
import java.time.Instant;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

/** What an interface that was written for Dubbo needs, and the two surprises of a migration. */
class DubboMigrationExampleTest {
  private static RpcClient clientOf(RpcServer server) {
    return RpcClient.builder().address("localhost", server.port()).build();
  }

  /** The order as the clients that have not been upgraded know it. */
  static class OldOrder {
    Date created = new Date(1_700_000_000_000L);
  }

  // snippet: default
  static class Order {
    Date created;
    @Default String coupon; // new in this release; null if an older client calls
  }

  // end

  static class CarelessOrder {
    Date created;
    String coupon;
  }

  @RpcName("shop.Orders")
  interface OldOrders {
    String place(OldOrder order);
  }

  @RpcName("shop.Orders")
  interface Orders {
    String place(Order order);
  }

  @RpcName("shop.Orders")
  interface CarelessOrders {
    String place(CarelessOrder order);
  }

  @Test
  void olderClientCanCallOnlyIfANewFieldHasADefault() {
    try (RpcServer server =
            RpcServer.builder().service(Orders.class, order -> "coupon " + order.coupon).build();
        RpcClient client = clientOf(server)) {
      assertThat(client.service(OldOrders.class).place(new OldOrder())).isEqualTo("coupon null");
    }
    try (RpcServer server =
            RpcServer.builder().service(CarelessOrders.class, order -> "placed").build();
        RpcClient client = clientOf(server)) {
      assertThatThrownBy(() -> client.service(OldOrders.class).place(new OldOrder()))
          .hasMessageContaining("coupon is missing");
    }
  }

  static class BusinessException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    BusinessException(String message) {
      super(message);
    }
  }

  interface Payments {
    void pay(long cents);
  }

  private static final Payments DECLINING =
      cents -> {
        throw new BusinessException("the balance is too low");
      };

  private static RpcException failureOf(RpcServer server) {
    try (server;
        RpcClient client = clientOf(server)) {
      return catchThrowableOfType(RpcException.class, () -> client.service(Payments.class).pay(5));
    }
  }

  @Test
  void undeclaredExceptionLosesItsTextAndCountsForABreaker() {
    RpcException failure =
        failureOf(RpcServer.builder().service(Payments.class, DECLINING).build());

    assertThat(failure).hasMessageNotContaining("the balance is too low");
    assertThat(Outcome.of(failure).isFailure()).isTrue();
  }

  @Test
  void interceptorPassesABusinessExceptionOn() {
    // snippet: business exceptions
    ServerInterceptor businessErrors =
        (call, next) -> {
          try {
            return next.call();
          } catch (BusinessException e) {
            throw new RpcException(StatusCode.FAILED_PRECONDITION, e.getMessage());
          }
        };
    // end

    RpcException failure =
        failureOf(
            RpcServer.builder()
                .interceptor(businessErrors)
                .service(Payments.class, DECLINING)
                .build());

    assertThat(failure.reason()).isEqualTo("the balance is too low");
    assertThat(Outcome.of(failure).isFailure()).isFalse();
  }

  interface Settings {
    Map<String, Object> echo(Map<String, Object> values);
  }

  @Test
  void converterSendsAnObjectAsJson() {
    // snippet: object
    JsonMapper json =
        JsonMapper.builder().enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS).build();
    Function<String, Object> parse = text -> json.readValue(text, Object.class);
    CompactCodec codec =
        CompactCodec.ofDefaults()
            .withConverter(Object.class, String.class, json::writeValueAsString, parse);
    // end
    BigDecimal price = new BigDecimal("12345678901234567.890");
    Map<String, Object> values =
        Map.of("retries", 3, "tags", List.of("new", "red"), "price", price);

    try (RpcServer server =
            RpcServer.builder().codec(codec).service(Settings.class, same -> same).build();
        RpcClient client =
            RpcClient.builder().codec(codec).address("localhost", server.port()).build()) {
      Settings settings = client.service(Settings.class);
      UnaryOperator<Object> send = value -> settings.echo(Map.of("value", value)).get("value");

      assertThat(settings.echo(values)).isEqualTo(values);
      // Other values lose their class.
      assertThat(
              Stream.of((byte) 7, (short) 7, 7L, BigInteger.valueOf(7), new BigDecimal("7"))
                  .map(send))
          .containsOnly(7);
      assertThat(Stream.of(2.5f, 2.5).map(send)).containsOnly(new BigDecimal("2.5"));
      assertThat(
              Stream.of(
                      Double.NaN,
                      new Date(),
                      new Timestamp(0),
                      Instant.EPOCH,
                      new UUID(1, 2),
                      'c',
                      DayOfWeek.MONDAY,
                      new byte[1])
                  .map(send))
          .hasOnlyElementsOfType(String.class);
      assertThat(Stream.of(Set.of(7), new int[] {7}).map(send)).containsOnly(List.of(7));
      assertThat(send.apply(Map.of(1, true))).isEqualTo(Map.of("1", true));
    }
  }

  // snippet: overloads
  interface Users {
    String find(long id);

    @RpcName("findAll")
    List<String> find(Collection<Long> ids);
  }

  // end

  @Test
  void overloadNeedsANameOfItsOwn() {
    Users users =
        new Users() {
          @Override
          public String find(long id) {
            return "user " + id;
          }

          @Override
          public List<String> find(Collection<Long> ids) {
            return ids.stream().map(this::find).toList();
          }
        };

    try (RpcServer server = RpcServer.builder().service(Users.class, users).build();
        RpcClient client = clientOf(server)) {
      assertThat(client.service(Users.class).find(7)).isEqualTo("user 7");
      assertThat(client.service(Users.class).find(Set.of(8L))).containsExactly("user 8");
    }
  }
}
