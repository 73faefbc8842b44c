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
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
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
    JsonMapper json = new JsonMapper();
    Function<String, Object> parse = text -> json.readValue(text, Object.class);
    CompactCodec codec =
        CompactCodec.ofDefaults()
            .withConverter(Object.class, String.class, json::writeValueAsString, parse);
    // end
    Map<String, Object> values = Map.of("retries", 3, "tags", List.of("new", "red"));

    try (RpcServer server =
            RpcServer.builder().codec(codec).service(Settings.class, same -> same).build();
        RpcClient client =
            RpcClient.builder().codec(codec).address("localhost", server.port()).build()) {
      assertThat(client.service(Settings.class).echo(values)).isEqualTo(values);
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
