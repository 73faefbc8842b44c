package io.ashlar.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.resilience.bulkhead.Criticality;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server with more calls than it can execute at a time. */
class SheddingTest {
  interface Kitchen {
    CompletableFuture<String> cook(String dish);
  }

  /** A dish that is being cooked. */
  private record Dish(String name, Criticality criticality, CompletableFuture<String> done) {}

  private final BlockingQueue<Dish> stove = new LinkedBlockingQueue<>();
  private final Bulkhead shedder =
      Bulkhead.builder(1)
          .targetDelay(Duration.ofMillis(5), Duration.ofMinutes(1))
          .queue(2)
          .maxWait(Duration.ofMinutes(1))
          .build();
  @RegisterExtension final Resources resources = new Resources();

  private RpcServer kitchen(boolean nonBlocking) {
    RpcServerBuilder options =
        RpcServer.builder()
            .shedder(shedder)
            .service(
                Kitchen.class,
                name -> {
                  CompletableFuture<String> done = new CompletableFuture<>();
                  stove.add(new Dish(name, RpcServer.currentCall().metadata().criticality(), done));
                  return done;
                });
    return resources.closing((nonBlocking ? options.nonBlocking() : options).build());
  }

  private Kitchen client(RpcServer server, Criticality criticality) {
    return resources
        .closing(
            Resources.clientOf(server)
                .interceptor(call -> call.setMetadata(call.metadata().with(criticality)))
                .build())
        .service(Kitchen.class);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void criticalCallsGoFirstAndSheddableOnesAreRejected(boolean nonBlocking) throws Exception {
    RpcServer server = kitchen(nonBlocking);
    Kitchen guest = client(server, Criticality.NORMAL);
    CompletableFuture<String> first = guest.cook("soup");
    Dish soup = stove.take();
    CompletableFuture<String> second = guest.cook("fish");
    Awaitility.await().until(() -> shedder.waiting() == 1);
    CompletableFuture<String> third = client(server, Criticality.CRITICAL).cook("allergy test");
    Awaitility.await().until(() -> shedder.waiting() == 2);

    assertThatThrownBy(() -> client(server, Criticality.SHEDDABLE).cook("ice").join())
        .hasCauseInstanceOf(RpcException.class)
        .hasMessageContaining("RESOURCE_EXHAUSTED")
        .hasMessageContaining("is full");
    soup.done.complete("hot");
    Dish next = stove.take();
    next.done.complete("safe");
    stove.take().done.complete("fresh");

    assertThat(next.name).isEqualTo("allergy test");
    assertThat(List.of(first.join(), second.join(), third.join()))
        .containsExactly("hot", "fresh", "safe");
    Awaitility.await().until(() -> shedder.inFlight() == 0);
  }

  /** Otherwise the payment's call for the stock would be shed, and the payment with it. */
  @ParameterizedTest
  @ValueSource(strings = {"CRITICAL", "SHEDDABLE"})
  void outgoingCallsInheritTheCriticalityOfTheIncomingCall(Criticality criticality)
      throws Exception {
    Kitchen behind =
        resources
            .closing(RpcClient.builder().address("localhost", kitchen(false).port()).build())
            .service(Kitchen.class);
    RpcServer waiter =
        resources.closing(RpcServer.builder().service(Kitchen.class, behind::cook).build());

    CompletableFuture<String> call = client(waiter, criticality).cook("soup");
    Dish soup = stove.take();
    soup.done.complete("hot");

    assertThat(soup.criticality).isEqualTo(criticality);
    assertThat(call.join()).isEqualTo("hot");
  }
}
