package io.ashlar.rpc.examples;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.rpc.RpcClient;
import io.ashlar.rpc.RpcException;
import io.ashlar.rpc.RpcServer;
import io.ashlar.rpc.ServerInterceptor;
import io.ashlar.rpc.StatusCode;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;

/** Defines a service and calls it, with deadlines, authentication and load shedding. */
class RpcExampleTest {
  // snippet: service
  record Item(String name, int left) {}

  interface Stock {
    Item take(String name, int count);
  }

  static final class Warehouse implements Stock {
    private final Map<String, Item> items =
        new ConcurrentHashMap<>(Map.of("nut", new Item("nut", 9)));

    @Override
    public Item take(String name, int count) {
      return items.computeIfPresent(name, (key, item) -> new Item(key, item.left() - count));
    }
  }

  // end

  @Test
  void serviceIsCalledLikeALocalObject() {
    // snippet: call
    try (RpcServer server = RpcServer.builder().service(Stock.class, new Warehouse()).build();
        RpcClient client = RpcClient.builder().address("localhost", server.port()).build()) {
      Stock stock = client.service(Stock.class);
      Item nuts = stock.take("nut", 2); // Item[name=nut, left=7]
      // end
      assertThat(nuts).isEqualTo(new Item("nut", 7));
    }
  }

  interface Slow {
    String respond(String question);
  }

  @Test
  void callerSetsTheDeadlineOfACall() {
    try (RpcServer server =
            RpcServer.builder()
                .service(
                    Slow.class,
                    question -> {
                      CompletableFuture<Void> cancelled = new CompletableFuture<>();
                      RpcServer.currentCall().onCancel(() -> cancelled.complete(null));
                      cancelled.join();
                      return "late";
                    })
                .drainTime(Duration.ZERO)
                .build();
        RpcClient client =
            RpcClient.builder()
                .address("localhost", server.port())
                .timeout(Duration.ofHours(1)) // applies to calls without a deadline of their own
                .build()) {
      Slow slow = client.service(Slow.class);
      eventually(() -> assertThat(client.describe()).contains("connected, "));

      assertThatThrownBy(
              () -> {
                // snippet: deadline
                String response =
                    Deadline.after(Duration.ofMillis(50)).call(() -> slow.respond("now?"));
                // end
                assertThat(response).isNull();
              })
          .isInstanceOf(RpcException.class)
          .hasMessageContaining("DEADLINE_EXCEEDED")
          .hasMessageContaining("Slow/respond at localhost")
          .hasMessageContaining("attempt 1");
    }
  }

  @Test
  void interceptorDeniesWhatItDoesNotList() {
    // snippet: authorization
    Map<String, Set<String>> callersByMethod = Map.of("take", Set.of("checkout"));
    ServerInterceptor authorization =
        (call, next) -> {
          Set<String> callers = callersByMethod.getOrDefault(call.javaMethod().getName(), Set.of());
          if (!callers.contains(call.principal().getName())) {
            throw new RpcException(StatusCode.PERMISSION_DENIED, "not allowed: " + call.method());
          }
          return next.call();
        };
    // end

    try (RpcServer server =
            RpcServer.builder()
                .service(Stock.class, new Warehouse())
                .service(Slow.class, question -> "secret")
                .authenticator(call -> () -> "checkout")
                .interceptor(authorization)
                .build();
        RpcClient client = RpcClient.builder().address("localhost", server.port()).build()) {
      assertThat(client.service(Stock.class).take("nut", 2).left()).isEqualTo(7);
      assertThatThrownBy(() -> client.service(Slow.class).respond(""))
          .hasMessageStartingWith("PERMISSION_DENIED");
    }
  }

  @Test
  void handlerAndInterceptorsSeeTheMetadata() {
    try (RpcServer server =
        RpcServer.builder()
            .service(Slow.class, question -> RpcServer.currentCall().metadata().get("user") + "?")
            // snippet: authentication
            .authenticator(call -> {
              if (!"secret".equals(call.metadata().get("token"))) {
                throw new RpcException(StatusCode.UNAUTHENTICATED, "the token is missing or wrong");
              }
              return () -> "checkout";
            })
            // end
            .build()) {
      try (RpcClient client =
              RpcClient.builder()
                  .address("localhost", server.port())
                  // snippet: credentials
                  .interceptor(call -> call.setMetadata(call.metadata().with("token", "secret")))
                  // end
                  .interceptor(call -> call.setMetadata(call.metadata().with("user", "ada")))
                  .build();
          RpcClient anonymous = RpcClient.builder().address("localhost", server.port()).build()) {
        assertThat(client.service(Slow.class).respond("")).isEqualTo("ada?");
        assertThatThrownBy(() -> anonymous.service(Slow.class).respond(""))
            .isInstanceOfSatisfying(
                RpcException.class,
                e -> {
                  assertThat(e.code()).isEqualTo(StatusCode.UNAUTHENTICATED);
                  assertThat(e.reason()).isEqualTo("the token is missing or wrong");
                });
      }
    }
  }

  @Test
  void busyServerShedsTheNextCall() {
    CompletableFuture<Void> started = new CompletableFuture<>();
    CompletableFuture<String> finished = new CompletableFuture<>();
    Slow handler =
        question -> {
          if (question.equals("first")) {
            started.complete(null);
            return finished.join(); // keeps the server busy
          }
          return "served although the server was busy";
        };
    try (RpcServer server =
            RpcServer.builder()
                .service(Slow.class, handler)
                .shedder(Bulkhead.of(1)) // one call at a time
                .build();
        RpcClient client = RpcClient.builder().address("localhost", server.port()).build()) {
      Slow slow = client.service(Slow.class);
      CompletableFuture<String> first = CompletableFuture.supplyAsync(() -> slow.respond("first"));
      started.join();

      assertThatThrownBy(() -> slow.respond("second")).hasMessageStartingWith("RESOURCE_EXHAUSTED");

      finished.complete("done");
      assertThat(first.join()).isEqualTo("done");
    }
  }
}
