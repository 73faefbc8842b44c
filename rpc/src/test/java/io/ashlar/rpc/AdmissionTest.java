package io.ashlar.rpc;

import static io.ashlar.rpc.Resources.clientOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ashlar.conventions.LogCapture;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.codec.CompactCodec;
import io.ashlar.network.codec.JsonCodec;
import io.ashlar.network.codec.NamedType;
import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.rpc.wire.FrameLayout;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.IntBinaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a call may hold at each step on its way to the handler. */
@Timeout(120)
class AdmissionTest {
  interface Orders {
    CompletableFuture<Integer> place(byte[] order);
  }

  interface Logs {
    CompletableFuture<Void> ship(CloseableIterator<String> lines);
  }

  @RegisterExtension final Resources resources = new Resources();

  private final Orders handler = order -> CompletableFuture.completedFuture(order.length);
  private final CompletableFuture<Void> verdict = new CompletableFuture<>();
  private final Semaphore begun = new Semaphore(0);
  private RpcServer server;

  private RpcClient start(RpcServerBuilder builder) {
    server =
        resources.closing(builder.service(Orders.class, handler).drainTime(Duration.ZERO).build());
    return resources.closing(clientOf(server).retry(retry -> retry.maxAttempts(1)).build());
  }

  private long usedBytes() {
    return server.engine().handlers().budget().usedBytes();
  }

  private Socket send(byte[] bytes, int length) throws IOException {
    Socket socket = resources.closing(new Socket("localhost", server.port()));
    socket.setSoTimeout(60_000);
    socket.getOutputStream().write(bytes, 0, length);
    return socket;
  }

  @Test
  void connectionsAboveTheLimitAreResetUntilOneEnds() throws IOException {
    RpcClient first = start(RpcServer.builder().maxConnections(1));
    assertThat(first.service(Orders.class).place(new byte[1]).join()).isEqualTo(1);

    assertThatThrownBy(() -> send(new byte[0], 0).getInputStream().read())
        .hasMessageContaining("reset");

    first.close();
    Orders second = resources.closing(clientOf(server).build()).service(Orders.class);
    assertThat(second.place(new byte[2]).join()).isEqualTo(2);
  }

  @Test
  void connectionSurvivesTheRejectionOfLongRequests() {
    Orders orders = start(RpcServer.builder().authenticator(call -> null)).service(Orders.class);

    for (CompletableFuture<Integer> call :
        Stream.generate(() -> orders.place(new byte[1 << 20])).limit(10).toList()) {
      assertThatThrownBy(call::join).hasMessageContaining("UNAUTHENTICATED");
    }
    await().until(() -> usedBytes() == 0);
  }

  @Test
  void incompleteFramesHaveATimeLimit() throws IOException {
    start(RpcServer.builder().requestTimeout(Duration.ofMillis(100)));
    byte[] request = new Frames(Orders.class).request("place", "", new byte[20_000], 0).toBytes();

    assertThatThrownBy(send(request, request.length - 1).getInputStream()::readAllBytes)
        .hasMessageContaining("reset");
  }

  @Test
  void unfinishedBodyHasATimeLimit() throws IOException {
    start(RpcServer.builder().requestTimeout(Duration.ofMillis(100)));
    byte[] request = new Frames(Orders.class).request("place", "", new byte[1], 1 << 20).toBytes();

    send(request, request.length);

    await().until(() -> server.describe().contains("1 failed") && usedBytes() == 0);
  }

  /**
   * Fails if uploads that send nothing can hold all permits, because an idle server would then
   * reject every call.
   */
  @Test
  void quietStreamsCountOnlyAgainstTheirOwnLimit() throws InterruptedException {
    resources.closing(() -> verdict.complete(null));
    Logs blocking =
        lines -> {
          begun.release();
          verdict.join();
          return CompletableFuture.completedFuture(null);
        };
    RpcClient client =
        start(
            RpcServer.builder()
                .maxCalls(1)
                .maxStreams(2)
                .shedder(Bulkhead.builder(1).targetDelay(Duration.ofMillis(5)).build())
                .service(Logs.class, blocking));
    for (int i = 0; i < 2; i++) {
      client.service(Logs.class).ship(CloseableIterator.of(Stream.of()));
      begun.acquire();
    }

    assertThat(client.service(Orders.class).place(new byte[7]).join()).isEqualTo(7);
    assertThatThrownBy(client.service(Logs.class).ship(CloseableIterator.of(Stream.of()))::join)
        .hasMessageContaining("maxStreams");
  }

  interface Reports {
    CompletableFuture<Integer> count(boolean blocks);
  }

  /**
   * Fails if the exception that explains a timeout is dropped because its call has been cancelled
   * by then.
   */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void failureAfterTheCallerHasLeftIsLogged(boolean blocks) throws InterruptedException {
    LogCapture log = resources.closing(LogCapture.of("io.ashlar.rpc").quiet());
    Reports reports =
        waits -> {
          CompletableFuture<Integer> result = new CompletableFuture<>();
          RpcServer.currentCall()
              .onCancel(() -> result.completeExceptionally(new IllegalStateException("deadlock")));
          begun.release();
          return waits ? CompletableFuture.completedFuture(result.join()) : result;
        };
    CompletableFuture<Integer> call =
        start(RpcServer.builder().service(Reports.class, reports))
            .service(Reports.class)
            .count(blocks);
    begun.acquire();

    call.cancel(true);

    await().until(() -> log.text().contains("deadlock"));
  }

  interface Users {
    void add(int id);

    default boolean isBlocked(int id) {
      return false;
    }
  }

  @Test
  void handlerThatOverridesADefaultMethodIsRejected() {
    Users users =
        new Users() {
          @Override
          public void add(int id) {}

          @Override
          public boolean isBlocked(int id) {
            return true;
          }
        };

    assertThatThrownBy(() -> RpcServer.builder().service(Users.class, users))
        .hasMessageContaining("overrides the default method isBlocked");
  }

  @Test
  void interfaceWithoutParameterNamesIsRejectedOnBothSides() {
    assertThatThrownBy(() -> RpcServer.builder().service(IntBinaryOperator.class, Math::max))
        .hasMessageContainingAll(
            "maven-compiler-plugin", "<version>", "<parameters>true", "Gradle");
    assertThatThrownBy(() -> start(RpcServer.builder()).service(IntBinaryOperator.class))
        .hasMessageContaining("no parameter names");
  }

  interface News {
    CompletableFuture<Void> poll(byte[] padding);
  }

  /** Fails if each cancelled call stays reachable from the future, outside of all limits. */
  @Test
  void cancelledCallsDoNotPileUpOnASharedFuture() throws InterruptedException {
    CompletableFuture<Void> shared = new CompletableFuture<>();
    News news =
        start(
                RpcServer.builder()
                    .service(
                        News.class,
                        padding -> {
                          begun.release();
                          return shared;
                        }))
            .service(News.class);

    for (int i = 0; i < 100; i++) {
      CompletableFuture<Void> call = news.poll(new byte[1]);
      begun.acquire();
      call.cancel(true);
    }

    await().until(() -> server.describe().contains("100 failed"));
    assertThat(shared.getNumberOfDependents()).isLessThan(50);
  }

  @Test
  void decoderForAnotherVersionIsNotBuiltBeforeAdmission() throws IOException {
    start(RpcServer.builder());
    ByteOutput method = new ByteOutput(64);
    method.writeVarint(1);
    method.writeText(Orders.class.getName() + "/place");
    method.writeArray(
        CompactCodec.ofDefaults()
            .parameters(List.of(new NamedType("a".repeat(50_000), int.class, null)))
            .description());
    byte[] frames =
        new Frames(Orders.class)
            .frame(FrameLayout.METHOD, 0, method.toByteArray())
            .request("place", "", new byte[] {1}, 0)
            .toBytes();

    send(frames, frames.length);

    await().until(() -> server.describe().contains("1 calls"));
    assertThat(usedBytes()).isBetween(50_000L, 200_000L);
  }

  interface Renamed {
    void delete(String id);

    @RpcName("delete")
    void remove(String id);
  }

  /** If they were accepted, one of the two methods would silently do nothing. */
  @Test
  void twoMethodsWithOneNameAreRejected() {
    assertThatThrownBy(() -> start(RpcServer.builder()).service(Renamed.class))
        .hasMessageContaining("delete exists twice");
  }

  record User(String name, String passwordHash) {}

  interface Directory {
    User find();
  }

  @Test
  void fieldThatAConverterHidesIsHiddenInAllCodecs() {
    CompactCodec hiding =
        CompactCodec.ofDefaults()
            .withConverter(User.class, String.class, User::name, name -> new User(name, ""));
    RpcClient compact =
        start(
            RpcServer.builder()
                .codec(JsonCodec.of(hiding))
                .service(Directory.class, () -> new User("ann", "secret")));

    assertThatThrownBy(compact.service(Directory.class)::find).hasMessageContaining("another type");
    assertThatThrownBy(() -> RpcServer.builder().codec(hiding).codec(JsonCodec.ofDefaults()))
        .hasMessageContaining("same converters");
  }

  @Test
  void unfinishedFutureDoesNotKeepItsCancelledCall() {
    CompletableFuture<Void> unfinished = new CompletableFuture<>();
    CompletableFuture<WeakReference<IncomingCall>> served = new CompletableFuture<>();
    News handler =
        padding -> {
          served.complete(new WeakReference<>(RpcServer.currentCall()));
          return unfinished;
        };
    CompletableFuture<Void> call =
        start(RpcServer.builder().nonBlocking().service(News.class, handler))
            .service(News.class)
            .poll(new byte[1]);
    WeakReference<IncomingCall> reference = served.join();

    call.cancel(true);

    await()
        .until(() -> {
          System.gc();
          return reference.get() == null;
        });
  }
}
