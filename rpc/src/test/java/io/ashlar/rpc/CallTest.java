package io.ashlar.rpc;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.ashlar.conventions.NettyLeaks;
import io.ashlar.network.TcpTransport;
import io.ashlar.network.Transport;
import io.ashlar.network.codec.JsonCodec;
import io.ashlar.network.simulation.InProcessTransport;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Calls over TCP: styles, values, failures. */
@ExtendWith(NettyLeaks.class)
class CallTest {
  record Detail(int line, String file) {}

  interface Echo {
    String text(String text);

    byte[] bytes(byte[] bytes);

    int sum(int a, long b, short c);

    void nothing();

    CompletionStage<String> later(String text);

    CompletableFuture<Void> done();

    void note(String text);

    String fails(String how) throws Exception;

    CompletionStage<String> failsLater(String how);

    default String twice(String text) {
      return text(text) + text(text);
    }
  }

  private static class EchoHandler implements Echo {
    final Queue<String> notes = new ConcurrentLinkedQueue<>();
    final Queue<Thread> threads = new ConcurrentLinkedQueue<>();

    @Override
    public String text(String text) {
      threads.add(Thread.currentThread());
      return text;
    }

    @Override
    public byte[] bytes(byte[] bytes) {
      return bytes;
    }

    @Override
    public int sum(int a, long b, short c) {
      return (int) (a + b + c);
    }

    @Override
    public void nothing() {
      notes.add("nothing");
    }

    @Override
    public CompletionStage<String> later(String text) {
      return CompletableFuture.supplyAsync(() -> text);
    }

    @Override
    public CompletableFuture<Void> done() {
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public void note(String text) {
      notes.add(text);
    }

    @Override
    public String fails(String how) throws IOException {
      switch (how) {
        case "checked":
          throw new IOException("secret path");
        case "unchecked":
          throw new IllegalStateException("secret state");
        case "error":
          throw new AssertionError("secret error");
        default:
          throw new RpcException(StatusCode.NOT_FOUND, "no " + how, new Detail(7, how));
      }
    }

    @Override
    public CompletionStage<String> failsLater(String how) {
      return CompletableFuture.supplyAsync(() -> {
        throw new RpcException(StatusCode.ABORTED, how);
      });
    }
  }

  private final EchoHandler handler = new EchoHandler();
  @RegisterExtension final Resources resources = new Resources();

  private RpcServer server(RpcServerBuilder options) {
    return resources.closing(
        options.service(Echo.class, handler).drainTime(Duration.ofSeconds(2)).build());
  }

  private RpcClient client(RpcServer server, RpcClientBuilder options) {
    return resources.closing(options.address("localhost", server.port()).build());
  }

  private Echo echo() {
    return client(server(RpcServer.builder()), RpcClient.builder()).service(Echo.class);
  }

  private static RpcException failureOf(Supplier<?> call) {
    try {
      call.get();
    } catch (RpcException e) {
      return e;
    } catch (CompletionException e) {
      return (RpcException) e.getCause();
    }
    throw new AssertionError("the call has succeeded");
  }

  @Test
  void everyStyleOfMethodWorks() {
    Echo echo = echo();

    assertThat(echo.text("héllo")).isEqualTo("héllo");
    assertThat(echo.text(null)).isNull();
    assertThat(echo.sum(1, 2, (short) 3)).isEqualTo(6);
    echo.nothing();
    assertThat(echo.later("x").toCompletableFuture().join()).isEqualTo("x");
    assertThat(echo.done().join()).isNull();
    echo.note("one-way");
    Awaitility.await().until(() -> handler.notes.size() == 2);
    assertThat(handler.notes).containsExactly("nothing", "one-way");
  }

  @Test
  void methodsOfObjectAndDefaultMethodsRunLocally() {
    RpcServer server = server(RpcServer.builder());
    RpcClient client = client(server, RpcClient.builder().name("shop"));
    Echo echo = client.service(Echo.class);

    assertThat(echo).isEqualTo(echo).hasSameHashCodeAs(echo).hasToString("Echo of RpcClient[shop]");
    assertThat(echo.equals(null)).isFalse();
    assertThat(client.service(Echo.class)).isSameAs(echo);
    assertThat(echo.twice("ab")).isEqualTo("abab");
    assertThat(client.name()).isEqualTo("shop");
  }

  interface Overloaded {
    String get(String a);

    String get(int a);
  }

  interface Named {
    String get(String a);

    @RpcName("getNumber")
    String get(int a);
  }

  interface Unsendable {
    void keep(String key, Thread value);
  }

  interface NoMethods {}

  @RpcName("a/b")
  interface Slash {
    void run();
  }

  @Test
  void interfacesThatCannotBeRemoteAreRejectedWithTheReason() {
    RpcClient client = client(server(RpcServer.builder()), RpcClient.builder());

    assertThatThrownBy(() -> client.service(Overloaded.class))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("Overloaded/get")
        .hasMessageContaining("@RpcName");
    assertThatThrownBy(() -> client.service(Unsendable.class))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("Unsendable/keep")
        .hasMessageContaining("java.lang.Thread");
    assertThatThrownBy(() -> client.service(NoMethods.class)).hasMessageContaining("no methods");
    assertThatThrownBy(() -> client.service(Slash.class)).hasMessageContaining("slash");
    assertThatThrownBy(() -> client.service(String.class)).hasMessageContaining("not an interface");
  }

  @Test
  void overloadedMethodsWorkWithNamesOfTheirOwn() {
    Named named =
        new Named() {
          @Override
          public String get(String a) {
            return "text " + a;
          }

          @Override
          public String get(int a) {
            return "number " + a;
          }
        };
    RpcServer server = resources.closing(RpcServer.builder().service(Named.class, named).build());
    Named remote = client(server, RpcClient.builder()).service(Named.class);

    assertThat(remote.get("a")).isEqualTo("text a");
    assertThat(remote.get(1)).isEqualTo("number 1");
  }

  interface Store<K, V> {
    V find(K key);

    CompletableFuture<List<V>> all();
  }

  interface Details extends Store<String, Detail> {}

  @Test
  void typesOfAGenericParentAreKnown() {
    Details details =
        new Details() {
          @Override
          public Detail find(String key) {
            return new Detail(1, key);
          }

          @Override
          public CompletableFuture<List<Detail>> all() {
            return CompletableFuture.completedFuture(List.of(find("a"), find("b")));
          }
        };
    RpcServer server =
        resources.closing(RpcServer.builder().service(Details.class, details).build());
    Details remote = client(server, RpcClient.builder()).service(Details.class);

    assertThat(remote.find("x")).isEqualTo(new Detail(1, "x"));
    assertThat(remote.all().join()).containsExactly(new Detail(1, "a"), new Detail(1, "b"));
  }

  @Test
  void handlerTellsItsCallerCodeReasonAndDetail() {
    Echo echo = echo();

    RpcException failure = catchThrowableOfType(RpcException.class, () -> echo.fails("file"));

    assertThat(failure.code()).isEqualTo(StatusCode.NOT_FOUND);
    assertThat(failure.reason()).isEqualTo("no file");
    assertThat(failure.detail(Detail.class)).contains(new Detail(7, "file"));
    assertThat(failure.detail(String.class)).isEmpty();
    assertThat(failure.maybeExecuted()).isTrue();
    assertThat(failure.isRepeatable()).isFalse();
    assertThat(failure.attempts()).isEqualTo(1);
    assertThat(failure.server().getHostString()).isEqualTo("localhost");
    assertThat(failure.elapsed()).isPositive();
    assertThat(failure)
        .hasMessageContaining("Echo/fails at localhost")
        .hasMessageContaining("NOT_FOUND");
    assertThat(failureOf(() -> echo.failsLater("now").toCompletableFuture().join()).code())
        .isEqualTo(StatusCode.ABORTED);
  }

  /** Names of classes, messages and stack traces help attackers. */
  @Test
  void otherExceptionsAreHiddenFromTheCaller() {
    Echo echo = echo();

    for (String how : List.of("checked", "unchecked", "error")) {
      assertThatThrownBy(() -> echo.fails(how))
          .isInstanceOfSatisfying(
              RpcException.class,
              e -> {
                assertThat(e.code()).isEqualTo(StatusCode.UNKNOWN);
                assertThat(e.toString()).doesNotContain("secret").doesNotContain("java.");
                assertThat(e.getCause()).isNull();
              });
    }
  }

  @Test
  void largeMessagesAreFragmentedInBothDirections() {
    Echo echo = echo();
    Random random = new Random(1);
    List<CompletableFuture<?>> calls = new ArrayList<>();
    ExecutorService threads =
        resources.closing(new ClosingExecutor(Executors.newFixedThreadPool(8))).executor;
    for (int size :
        new int[] {0, 1, 65_000, 65_536, 65_537, 131_072, 1_000_000, 4_000_000, 3, 900_000}) {
      byte[] bytes = new byte[size];
      random.nextBytes(bytes);
      calls.add(
          CompletableFuture.runAsync(
              () -> assertThat(echo.bytes(bytes)).isEqualTo(bytes), threads));
    }

    calls.forEach(CompletableFuture::join);
  }

  private record ClosingExecutor(ExecutorService executor) implements AutoCloseable {
    @Override
    public void close() {
      executor.shutdownNow();
    }
  }

  @Test
  void oversizedMessageErrorReportsTheSizeAndTheLimit() {
    RpcServer server = server(RpcServer.builder().maxMessageBytes(100_000));
    Echo echo = client(server, RpcClient.builder().maxMessageBytes(50_000)).service(Echo.class);

    RpcException request = failureOf(() -> echo.bytes(new byte[200_000]));
    RpcException response = failureOf(() -> echo.bytes(new byte[60_000]));

    assertThat(request).hasMessageContaining("200003 bytes").hasMessageContaining("100000");
    assertThat(request.maybeExecuted()).isFalse();
    assertThat(response).hasMessageContaining("60003 bytes").hasMessageContaining("50000");
    assertThat(echo.text("still open")).isEqualTo("still open");
  }

  /** Also in the thread of the connection, which writes responses without the way of the others. */
  @Test
  void responseAboveTheLimitOfTheCallerIsRejectedByANonBlockingServer() {
    RpcServer server = server(RpcServer.builder().nonBlocking());
    Echo echo = client(server, RpcClient.builder().maxMessageBytes(2_000)).service(Echo.class);

    assertThat(failureOf(() -> echo.bytes(new byte[3_000])))
        .hasMessageContaining("3002 bytes")
        .hasMessageContaining("2000");
  }

  interface Gate {
    CompletableFuture<Void> enter();
  }

  @Test
  void callsAboveTheLimitOfTheServerWaitAtTheClient() {
    Queue<CompletableFuture<Void>> entered = new ConcurrentLinkedQueue<>();
    Gate gate =
        () -> {
          CompletableFuture<Void> visit = new CompletableFuture<>();
          entered.add(visit);
          return visit;
        };
    RpcServer server =
        resources.closing(RpcServer.builder().service(Gate.class, gate).maxCalls(2).build());
    Gate remote = client(server, RpcClient.builder()).service(Gate.class);
    List<CompletableFuture<Void>> calls = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      calls.add(remote.enter());
    }

    for (int i = 0; i < 5; i++) {
      Awaitility.await().until(() -> !entered.isEmpty());
      assertThat(entered).hasSizeLessThanOrEqualTo(2);
      entered.remove().complete(null);
    }

    calls.forEach(CompletableFuture::join);
  }

  interface Unknown {
    void run();
  }

  @Test
  void unknownMethodsAndCodecsAreNamed() {
    RpcServer server = server(RpcServer.builder());
    Unknown unknown = client(server, RpcClient.builder()).service(Unknown.class);
    Echo json =
        client(server, RpcClient.builder().codec(JsonCodec.ofDefaults())).service(Echo.class);

    assertThatThrownBy(unknown::run)
        .hasMessageContaining("UNIMPLEMENTED")
        .hasMessageContaining("Unknown/run");
    assertThatThrownBy(() -> json.text("a"))
        .hasMessageContaining("UNIMPLEMENTED")
        .hasMessageContaining("codec=2");
  }

  @Test
  void jsonAndChecksumsWorkIfBothSidesWantThem() {
    RpcServer server = server(RpcServer.builder().codec(JsonCodec.ofDefaults()));
    Echo echo =
        client(server, RpcClient.builder().codec(JsonCodec.ofDefaults()).checksums())
            .service(Echo.class);

    assertThat(echo.text("a")).isEqualTo("a");
    assertThat(echo.sum(1, 2, (short) 3)).isEqualTo(6);
    byte[] bytes = new byte[200_000];
    Arrays.fill(bytes, (byte) 5);
    assertThat(echo.bytes(bytes)).isEqualTo(bytes);
  }

  @Test
  void manyThreadsShareOneConnection() throws Exception {
    Echo echo = echo();
    ExecutorService threads =
        resources.closing(new ClosingExecutor(Executors.newFixedThreadPool(32))).executor;
    List<Future<?>> all = new ArrayList<>();
    for (int t = 0; t < 32; t++) {
      int thread = t;
      all.add(
          threads.submit(() -> {
            for (int i = 0; i < 200; i++) {
              String text = thread + ":" + i;
              assertThat(echo.text(text)).isEqualTo(text);
            }
          }));
    }
    for (Future<?> each : all) {
      each.get();
    }
  }

  @Test
  void callbacksAndHandlersRunOutsideOfTheTransportsThreads() {
    Echo echo = echo();

    Thread callback =
        echo.later("a").thenApply(text -> Thread.currentThread()).toCompletableFuture().join();
    echo.text("b");

    assertThat(handler.threads.peek().getName()).startsWith("rpc-handler");
    // The stage may be done before the callback is added; then the test's own thread runs it.
    if (callback != Thread.currentThread()) {
      assertThat(callback.getName()).startsWith("rpc-default-");
    }
  }

  @Test
  void nonBlockingCodeRunsInTheTransportsThreadsIfAsked() {
    RpcServer server = server(RpcServer.builder().nonBlocking());
    TcpTransport transport = resources.closing(TcpTransport.ofDefaults());
    Echo echo =
        client(server, RpcClient.builder().nonBlocking().transport(transport)).service(Echo.class);

    assertThat(echo.text("b")).isEqualTo("b");
    assertThat(echo.later("c").toCompletableFuture().join()).isEqualTo("c");
    assertThat(handler.threads.peek().getName()).startsWith("rpc-server");
  }

  @Test
  void blockingCallInATransportsThreadIsRejected() {
    InProcessTransport transport = resources.closing(InProcessTransport.ofDefaults());
    InetSocketAddress address = InetSocketAddress.createUnresolved("echo", 1);
    RpcServer server = server(RpcServer.builder().transport(transport).listenAddress(address));
    assertThat(server.address()).isEqualTo(address);
    Echo echo =
        resources
            .closing(RpcClient.builder().transport(transport).address("echo", 1).build())
            .service(Echo.class);

    assertThat(echo.text("a")).isEqualTo("a");
    CompletableFuture<@Nullable Object> call =
        CompletableFuture.supplyAsync(() -> echo.text("b"), transport.executor());

    assertThatThrownBy(call::join)
        .hasCauseInstanceOf(IllegalStateException.class)
        .hasMessageContaining("Echo/text")
        .hasMessageContaining("CompletionStage");
  }

  /** The last connection may end, and with it the transport, while the server is being closed. */
  @Test
  void serverCloseCompletesWhenItsLastConnectionEndsConcurrently() throws Exception {
    TcpTransport tcp = TcpTransport.ofDefaults();
    Transport endsMeanwhile =
        (Transport)
            Proxy.newProxyInstance(
                Transport.class.getClassLoader(),
                new Class<?>[] {Transport.class},
                (proxy, method, arguments) -> {
                  if (method.getName().equals("executor")) {
                    tcp.close();
                  }
                  return method.invoke(tcp, arguments);
                });
    RpcServer server =
        RpcServer.builder()
            .transport(endsMeanwhile)
            .service(Echo.class, new EchoHandler())
            .drainTime(Duration.ofMillis(100))
            .build();
    try (Socket client = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
      client.getOutputStream().write(HexFormat.of().parseHex("4153485201010000")); // a preface
      assertThat(client.getInputStream().readNBytes(4)).asString(US_ASCII).isEqualTo("ASHR");
      server.close();
    }
    assertThat(tcp.executor().isTerminated()).isTrue();
  }

  /** Without such a thread, a program that only starts a server would exit immediately. */
  @Test
  void openServerKeepsItsProcessAlive() {
    RpcServer server = RpcServer.builder().service(Echo.class, handler).build();
    String name = "rpc-server-" + server.port() + "-open";

    assertThat(Thread.getAllStackTraces().keySet())
        .anyMatch(thread -> thread.getName().equals(name) && !thread.isDaemon());
    server.close();
    Awaitility.await()
        .until(() ->
            Thread.getAllStackTraces().keySet().stream()
                .noneMatch(thread -> thread.getName().equals(name)));
  }

  @Test
  void closedClientEndsItsCalls() {
    RpcServer server = server(RpcServer.builder());
    RpcClient client = client(server, RpcClient.builder());
    Echo echo = client.service(Echo.class);
    echo.text("connected");

    client.close();

    assertThat(failureOf(() -> echo.text("a")).code()).isEqualTo(StatusCode.CANCELLED);
    assertThat(failureOf(() -> echo.later("a").toCompletableFuture().join()).code())
        .isEqualTo(StatusCode.CANCELLED);
  }

  @Test
  void bothSidesDescribeThemselves() {
    RpcServer server = server(RpcServer.builder().port(0));
    RpcClient client = client(server, RpcClient.builder());
    client.service(Echo.class).text("a");
    assertThatThrownBy(() -> client.service(Echo.class).fails("x"));

    assertThat(server.describe())
        .contains("Echo/text: 1 calls, 0 failed")
        .contains("Echo/fails: 1 calls, 1 failed");
    assertThat(client.describe()).startsWith("localhost:" + server.port() + ": connected");
    assertThat(server).hasToString("RpcServer[*:" + server.port() + "]");
  }

  @Test
  void buildersCheckTheirOptions() {
    assertThatThrownBy(() -> RpcServer.builder().build()).hasMessageContaining("service");
    assertThatThrownBy(() -> RpcClient.builder().build()).hasMessageContaining("address");
    assertThatThrownBy(() -> RpcServer.builder().maxMessageBytes(1))
        .hasMessageContaining("maxMessageBytes=1");
    assertThatThrownBy(() -> RpcServer.builder().maxCalls(0)).hasMessageContaining("maxCalls=0");
    assertThatThrownBy(() -> RpcServer.builder().drainTime(Duration.ofDays(1)))
        .hasMessageContaining("PT24H");
    assertThatThrownBy(() -> RpcClient.builder().maxMessageBytes(1))
        .hasMessageContaining("maxMessageBytes=1");
    assertThatThrownBy(() -> RpcClient.builder().timeout(Duration.ZERO))
        .hasMessageContaining("timeout=PT0S");
    RpcServerBuilder twice =
        RpcServer.builder().service(Echo.class, handler).service(Echo.class, handler);
    assertThatThrownBy(twice::build).hasMessageContaining("two services");
  }

  @Test
  void portInUseIsReported() {
    RpcServer server = server(RpcServer.builder());
    RpcServerBuilder second = RpcServer.builder().port(server.port()).service(Echo.class, handler);

    assertThatThrownBy(second::build).hasMessageContaining(String.valueOf(server.port()));
  }

  interface Untyped {
    @SuppressWarnings("rawtypes")
    CompletableFuture start();
  }

  /** If it were accepted, the method would count as void, and its result would arrive as null. */
  @Test
  @Tag("long")
  void futureWithoutATypeArgumentIsRejected() {
    assertThatThrownBy(() -> RpcServer.builder().service(Untyped.class, () -> null))
        .hasMessageContaining("needs a type argument");
  }
}
