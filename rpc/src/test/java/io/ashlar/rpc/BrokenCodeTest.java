package io.ashlar.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.conventions.NettyLeaks;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URL;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Handlers, types and interceptors with bugs: each call still ends, long before its deadline. */
@ExtendWith(NettyLeaks.class)
class BrokenCodeTest {
  /** Its constructor or its accessor fails as code with a missing library does. */
  record Fragile(String how) {
    Fragile {
      if (how.equals("create")) {
        throw new NoSuchMethodError("planned");
      }
    }

    @Override
    public String how() {
      if (how.equals("read")) {
        throw new NoSuchMethodError("planned");
      }
      return how;
    }
  }

  /** Looks like {@link Fragile} on the wire. */
  record Robust(String how) {}

  @RpcName("work")
  interface Work {
    Fragile run(Robust how);

    CompletableFuture<Fragile> runLater(Robust how);

    CompletableFuture<Robust> takeLater(Fragile fragile);

    void note(Robust text);

    void stop();
  }

  /** The same service with types that work. */
  @RpcName("work")
  interface Client {
    Robust run(Robust how);

    CompletableFuture<Robust> runLater(Robust how);

    CompletableFuture<Robust> takeLater(Robust fragile);
  }

  private final ConcurrentLinkedQueue<String> notes = new ConcurrentLinkedQueue<>();
  private final CountDownLatch release = new CountDownLatch(1);
  @RegisterExtension final Resources resources = new Resources();
  private RpcServer server;

  @Test
  void failureOfTheHealthCheckMeansUnhealthy() throws Exception {
    RpcServer unsure =
        resources.closing(
            RpcServer.builder()
                .service(Work.class, new Handler())
                .health(() -> {
                  throw new IllegalStateException("planned");
                })
                .build());
    URL page = URI.create("http://localhost:" + unsure.port() + "/health").toURL();
    HttpURLConnection connection = (HttpURLConnection) page.openConnection();

    assertThat(connection.getResponseCode()).isEqualTo(503);
    connection.disconnect(); // Otherwise the server would wait for the client when it closes.
  }

  private final class Handler implements Work {
    @Override
    public Fragile run(Robust how) {
      switch (how.how()) {
        case "detail":
          throw new RpcException(StatusCode.NOT_FOUND, "no item", new Object());
        case "reason":
          throw new RpcException(StatusCode.INTERNAL, new IllegalStateException().getMessage());
        default:
          return new Fragile(how.how());
      }
    }

    @Override
    public CompletableFuture<Fragile> runLater(Robust how) {
      return CompletableFuture.supplyAsync(() -> run(how));
    }

    @Override
    public CompletableFuture<Robust> takeLater(Fragile fragile) {
      return CompletableFuture.completedFuture(new Robust("taken"));
    }

    @Override
    public void note(Robust text) {
      if (text.how().equals("wait")) {
        try {
          release.await();
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
        }
      }
      notes.add(text.how());
    }

    @Override
    public void stop() {
      server.close();
    }
  }

  @BeforeEach
  void start() {
    server = resources.closing(RpcServer.builder().service(Work.class, new Handler()).build());
  }

  @AfterEach
  void release() {
    release.countDown();
  }

  private <T> T client(Class<T> service, RpcClientBuilder options) {
    return resources.closing(options.address("localhost", server.port()).build()).service(service);
  }

  private static RpcException failureOf(CompletableFuture<?> call) {
    Awaitility.await().until(call::isDone);
    return (RpcException) call.handle((result, failure) -> failure).join();
  }

  @Test
  void codeAndReasonArriveWithoutADetailThatCannotBeSent() {
    Client client = client(Client.class, RpcClient.builder());

    RpcException failure = failureOf(client.runLater(new Robust("detail")));

    assertThat(failure.code()).isEqualTo(StatusCode.NOT_FOUND);
    assertThat(failure.reason()).isEqualTo("no item");
    assertThat(failure.detail(String.class)).isEmpty();
  }

  /** Many exceptions have no message, and handlers pass on what they have. */
  @Test
  void reasonMayBeMissing() {
    Client client = client(Client.class, RpcClient.builder());

    RpcException failure = failureOf(client.runLater(new Robust("reason")));

    assertThat(failure.code()).isEqualTo(StatusCode.INTERNAL);
  }

  @Test
  void errorInATypeOfTheServerEndsTheCall() {
    Client client = client(Client.class, RpcClient.builder());

    assertThat(failureOf(client.runLater(new Robust("read"))).code()).isEqualTo(StatusCode.UNKNOWN);
    assertThat(failureOf(client.takeLater(new Robust("create"))).code())
        .isEqualTo(StatusCode.UNKNOWN);
    assertThatThrownBy(() -> client.run(new Robust("read"))).hasMessageContaining("UNKNOWN");
    assertThat(client.run(new Robust("works"))).isEqualTo(new Robust("works"));
  }

  @Test
  void errorInATypeOfTheClientEndsTheCall() {
    RpcServer healthy =
        resources.closing(
            RpcServer.builder()
                .service(
                    Client.class,
                    new Client() {
                      @Override
                      public Robust run(Robust how) {
                        return how;
                      }

                      @Override
                      public CompletableFuture<Robust> runLater(Robust how) {
                        return CompletableFuture.completedFuture(how);
                      }

                      @Override
                      public CompletableFuture<Robust> takeLater(Robust fragile) {
                        return runLater(fragile);
                      }
                    })
                .build());
    for (RpcClientBuilder options :
        List.of(RpcClient.builder(), RpcClient.builder().nonBlocking())) {
      Work work =
          resources
              .closing(options.address("localhost", healthy.port()).build())
              .service(Work.class);

      RpcException failure = failureOf(work.runLater(new Robust("create")));

      assertThat(failure).hasMessageContaining("cannot be decoded").hasMessageContaining("planned");
      assertThat(work.run(new Robust("works"))).isEqualTo(new Fragile("works"));
    }
  }

  /** Otherwise a measurement that fails would make a payment look failed. */
  @Test
  void failingInterceptorListenerDoesNotFailTheCall() {
    AtomicInteger ends = new AtomicInteger();
    Client client =
        client(
            Client.class,
            RpcClient.builder()
                .interceptor(call ->
                    call.onEnd(failure -> {
                      throw new NoSuchMethodError("planned");
                    }))
                .interceptor(call -> call.onEnd(failure -> ends.incrementAndGet())));

    assertThat(client.run(new Robust("works"))).isEqualTo(new Robust("works"));
    assertThat(client.runLater(new Robust("works")).join()).isEqualTo(new Robust("works"));
    // The caller of the second call may continue before its listeners have run.
    Awaitility.await().untilAsserted(() -> assertThat(ends).hasValue(2));
  }

  @Test
  void listenersLearnOfCallsThatWereNeverMade() {
    AtomicReference<Throwable> end = new AtomicReference<>();
    Client client =
        client(
            Client.class,
            RpcClient.builder()
                .interceptor(call -> call.onEnd(end::set))
                .interceptor(call -> {
                  throw new IllegalStateException("no token");
                }));

    assertThatThrownBy(() -> client.run(new Robust("works"))).hasMessage("no token");
    assertThat(end.get()).hasMessage("no token");
  }

  @Test
  void serverCanBeClosedByItsOwnHandler() {
    Work work = client(Work.class, RpcClient.builder());

    work.stop(); // would wait for itself

    Awaitility.await().until(() -> server.engine().connections().isEmpty());
  }
}
