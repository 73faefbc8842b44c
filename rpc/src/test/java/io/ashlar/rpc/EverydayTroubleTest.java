package io.ashlar.rpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import ch.qos.logback.core.read.ListAppender;
import io.ashlar.network.TcpTransport;
import io.ashlar.network.Tls;
import io.ashlar.network.codec.CompactCodec;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.DeadlineExceededException;
import io.ashlar.resilience.Outcome;
import io.ashlar.testkit.process.FreePorts;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.net.ConnectException;
import java.net.Socket;
import java.net.URL;
import java.net.URLClassLoader;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.slf4j.LoggerFactory;

/** Clients and servers among shared futures, thread-locals, probes and other options. */
@Timeout(60)
@SuppressWarnings("serial")
@Tag("ci")
class EverydayTroubleTest {
  interface Work {
    @Idempotent
    CompletableFuture<String> start(byte[] payload);
  }

  interface Task {
    @Idempotent
    String run();
  }

  private static final byte[] NOTHING = {};

  @RegisterExtension final Resources resources = new Resources();

  private RpcServer serve(RpcServerBuilder builder) {
    return resources.closing(builder.build());
  }

  private RpcServer serve(Task task) {
    return serve(RpcServer.builder().service(Task.class, task));
  }

  private RpcClient connect(RpcServer server, RpcClientBuilder builder) {
    return resources.closing(builder.address("localhost", server.port()).build());
  }

  private static RpcClientBuilder patient() {
    return RpcClient.builder().timeout(Duration.ofMinutes(1));
  }

  // Objects and threads of the application

  @Test
  void callerThatGivesUpDoesNotFailOtherCallers() {
    CompletableFuture<String> shared = new CompletableFuture<>();
    List<IncomingCall> calls = new CopyOnWriteArrayList<>();
    Work handler =
        payload -> {
          calls.add(RpcServer.currentCall());
          return shared;
        };
    RpcServer server = serve(RpcServer.builder().service(Work.class, handler));
    Work work = connect(server, patient()).service(Work.class);
    CompletableFuture<String> patient = work.start(NOTHING);
    CompletableFuture<String> hasty = work.start(NOTHING);
    await().until(() -> calls.size() == 2);

    hasty.cancel(true);
    await().until(() -> server.describe().contains("1 calls"));
    shared.complete("done");

    assertThat(patient.join()).isEqualTo("done");
  }

  @Test
  void hedgedCallIsCancelledAtTheServer() {
    CompletableFuture<Boolean> begun = new CompletableFuture<>();
    CompletableFuture<Boolean> cancelled = new CompletableFuture<>();
    Work handler =
        payload -> {
          RpcServer.currentCall().onCancel(() -> cancelled.complete(true));
          begun.complete(true);
          return new CompletableFuture<>();
        };
    RpcServer server = serve(RpcServer.builder().service(Work.class, handler));
    RpcClientBuilder hedging =
        RpcClient.builder()
            .timeout(Duration.ofHours(1))
            .hedge(hedge -> hedge.after(Duration.ofHours(1)));
    CompletableFuture<String> call = connect(server, hedging).service(Work.class).start(NOTHING);
    begun.join();

    call.orTimeout(1, TimeUnit.MILLISECONDS);

    cancelled.join();
  }

  @Test
  void handlerHasTheClassLoaderOfItsApplicationAndInheritsNoUser() {
    InheritableThreadLocal<String> user = new InheritableThreadLocal<>();
    ClassLoader before = Thread.currentThread().getContextClassLoader();
    RpcServer server;
    user.set("ada");
    Thread.currentThread().setContextClassLoader(new ClassLoader("application", before) {});
    try {
      server =
          serve(() -> Thread.currentThread().getContextClassLoader().getName() + " " + user.get());
    } finally {
      Thread.currentThread().setContextClassLoader(before);
      user.remove();
    }

    assertThat(connect(server, patient()).service(Task.class).run()).isEqualTo("application null");
  }

  record Item(String name) {}

  @Test
  void codecKeepsNoClassOfAnApplication() throws Exception {
    URL classes = Item.class.getProtectionDomain().getCodeSource().getLocation();
    URLClassLoader application =
        new URLClassLoader(new URL[] {classes}, ClassLoader.getPlatformClassLoader());
    WeakReference<ClassLoader> loader = new WeakReference<>(application);
    CompactCodec.ofDefaults().format(application.loadClass(Item.class.getName()));
    application.close();
    application = null;

    await()
        .until(() -> {
          System.gc();
          return loader.get() == null;
        });
  }

  // Exceptions

  static class SoldOut extends Exception {
    final int left;

    SoldOut(int left) {
      super("only " + left + " left");
      this.left = left;
    }
  }

  static final class Closed extends IOException {
    Closed(String message) {
      super(message, null);
    }
  }

  static final class Locked extends RuntimeException {
    final List<String> owners;

    Locked(String message, List<String> owners) {
      super(message);
      this.owners = owners;
    }
  }

  interface Shop {
    void buy(String item) throws IOException, SoldOut, Closed, Locked;

    CompletableFuture<String> order() throws SoldOut;
  }

  @Test
  void declaredExceptionsArriveAsThemselvesAndDoNotCountAgainstTheService() throws Exception {
    Shop handler =
        new Shop() {
          @Override
          public void buy(String item) throws IOException, SoldOut {
            switch (item) {
              case "tea" -> throw new SoldOut(2);
              case "rum" -> throw new Closed("until noon");
              case "gin" -> throw new Locked("in use", List.of("ada"));
              default -> throw new ConnectException("refused");
            }
          }

          @Override
          public CompletableFuture<String> order() {
            return CompletableFuture.<String>failedFuture(new SoldOut(1)).thenApply(same -> same);
          }
        };
    RpcServer server = serve(RpcServer.builder().service(Shop.class, handler));

    for (RpcClientBuilder builder : List.of(patient(), patient().interceptor(call -> {}))) {
      Shop shop = connect(server, builder).service(Shop.class);
      assertThatThrownBy(() -> shop.buy("tea"))
          .isInstanceOfSatisfying(SoldOut.class, e -> assertThat(e.left).isEqualTo(2))
          .hasMessage("only 2 left");
      assertThatThrownBy(() -> shop.buy("rum")).isInstanceOf(Closed.class).hasMessage("until noon");
      assertThatThrownBy(() -> shop.buy("gin"))
          .isInstanceOfSatisfying(Locked.class, e -> assertThat(e.owners).containsExactly("ada"))
          .hasMessage("in use");
      assertThatThrownBy(() -> shop.buy("ale")).isExactlyInstanceOf(IOException.class);
      assertThatThrownBy(shop.order()::join).hasCauseInstanceOf(SoldOut.class);
      assertThat(Outcome.of(catchThrowable(() -> shop.buy("tea")))).isEqualTo(Outcome.NONE);
    }
  }

  static final class Odd extends Exception {
    Odd(long code) {}
  }

  interface Unfit {
    void run() throws Odd;
  }

  @Test
  void exceptionThatCannotBeCreatedIsRejectedAtTheStart() {
    assertThatThrownBy(RpcServer.builder().service(Unfit.class, () -> {})::build)
        .hasMessageContaining("Odd needs a constructor");
  }

  @Test
  void statusSurvivesAWrapperAndOtherCausesAreLoggedButEjectNoServer() {
    Deque<RuntimeException> failures =
        new ArrayDeque<>(
            List.of(
                new RuntimeException(new RpcException(StatusCode.NOT_FOUND, "no user")),
                new RuntimeException(new TimeoutException("database")),
                new RuntimeException(new RejectedExecutionException()),
                new DeadlineExceededException("guard"),
                new IllegalStateException()));
    RpcClient client =
        connect(
            serve(() -> {
              throw failures.remove();
            }),
            patient().retry(retry -> retry.maxAttempts(1)));
    Logger logger = (Logger) LoggerFactory.getLogger("io.ashlar.rpc.server");
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    logger.addAppender(log);
    logger.setAdditive(false);
    try {
      assertThat(
              Stream.generate(
                      () -> ((RpcException) catchThrowable(client.service(Task.class)::run)).code())
                  .limit(5))
          .containsExactly(
              StatusCode.NOT_FOUND,
              StatusCode.DEADLINE_EXCEEDED,
              StatusCode.RESOURCE_EXHAUSTED,
              StatusCode.DEADLINE_EXCEEDED,
              StatusCode.UNKNOWN);
    } finally {
      logger.detachAppender(log);
      logger.setAdditive(true);
    }

    assertThat(log.list).hasSize(4);
    assertThat(log.list.get(0).getThrowableProxy().getCause().getMessage()).isEqualTo("database");
    assertThat(client.engine().balancer().snapshot().member(0).totals().failed()).isEqualTo(3);
  }

  // Interceptors and options

  @Test
  void clientInterceptorSeesEachAttemptWithItsResponseMetadata() {
    AtomicInteger calls = new AtomicInteger();
    RpcServer server =
        serve(() -> {
          IncomingCall call = RpcServer.currentCall();
          call.setResponseMetadata(call.metadata().with("served", call.javaMethod().getName()));
          if (calls.incrementAndGet() == 1) {
            throw new RpcException(StatusCode.UNAVAILABLE, "not yet");
          }
          return "x".repeat(200_000);
        });
    List<String> seen = new CopyOnWriteArrayList<>();
    ClientInterceptor interceptor =
        call -> {
          call.setMetadata(
              call.metadata().with("try", call.javaMethod().getName() + call.attempt()));
          call.onEnd(
              failure -> seen.add((failure == null) + " " + call.responseMetadata().asMap()));
        };
    Task task = connect(server, patient().interceptor(interceptor)).service(Task.class);

    String result =
        Metadata.empty().with("a", "1").call(() -> Metadata.empty().with("b", "2").call(task::run));

    assertThat(result).hasSize(200_000);
    assertThat(seen)
        .containsExactly(
            "false {a=1, b=2, try=run1, served=run}", "true {a=1, b=2, try=run2, served=run}");
  }

  record Expensive() {
    static final AtomicInteger CREATED = new AtomicInteger();

    Expensive {
      CREATED.incrementAndGet();
    }
  }

  interface Upload {
    void take(Expensive value);
  }

  @Test
  void serverInterceptorRejectsBeforeTheArgumentsAreDecoded() {
    ServerInterceptor deny =
        (call, next) -> {
          throw new RpcException(StatusCode.UNAUTHENTICATED, "no token");
        };
    RpcServer server =
        serve(
            RpcServer.builder().nonBlocking().interceptor(deny).service(Upload.class, value -> {}));

    assertThatThrownBy(() -> connect(server, patient()).service(Upload.class).take(new Expensive()))
        .hasMessageContaining("no token");
    assertThat(Expensive.CREATED).hasValue(1);
  }

  @Test
  void largeMetadataRequiresAHigherServerLimit() {
    Metadata token = Metadata.empty().with("token", "x".repeat(20_000));
    Task strict = connect(serve(() -> "ok"), patient()).service(Task.class);
    Task generous =
        connect(
                serve(RpcServer.builder().maxMetadataBytes(30_000).service(Task.class, () -> "ok")),
                patient())
            .service(Task.class);

    assertThatThrownBy(() -> token.call(strict::run))
        .hasMessageContaining("maxMetadataBytes of the server is 8192");
    assertThat(strict.run()).isEqualTo(token.call(generous::run));
    assertThatThrownBy(() -> RpcServer.builder().maxMetadataBytes(0))
        .hasMessageContaining("maxMetadataBytes=0");
    assertThatThrownBy(() -> RpcServer.builder().maxMetadataBytes(1 << 16))
        .hasMessageContaining("30720");
  }

  @Test
  void methodHasItsOwnTimeout() {
    RpcServer server =
        serve(() -> Duration.ofNanos(Deadline.current().leftNanos()).toHours() + " h");
    RpcClientBuilder builder =
        patient()
            .timeoutOf(method -> method.getName().equals("run") ? Duration.ofMinutes(150) : null);

    assertThat(connect(server, builder).service(Task.class).run()).isEqualTo("2 h");
  }

  @Test
  void failFastWaitsForTheFirstConnectionButNotForAServerThatIsDown() {
    RpcServer server = serve(() -> "ok");
    RpcClientBuilder builder = RpcClient.builder().timeout(Duration.ofHours(1)).failFast();
    assertThat(connect(server, builder).service(Task.class).run()).isEqualTo("ok");

    server.close();

    assertThatThrownBy(connect(server, builder).service(Task.class)::run)
        .hasMessageContaining("UNAVAILABLE: no connection");
  }

  @Test
  void waitingRequestsAreBoundedInBytes() {
    CompletableFuture<String> stalled = new CompletableFuture<>();
    RpcServer server =
        serve(
            RpcServer.builder().maxBufferedBytes(2 << 20).service(Work.class, payload -> stalled));
    Work work = connect(server, patient().retry(retry -> retry.maxAttempts(1))).service(Work.class);

    List<CompletableFuture<String>> calls =
        Stream.generate(() -> work.start(new byte[400_000])).limit(5).toList();

    await()
        .until(
            () -> calls.stream().filter(CompletableFuture::isCompletedExceptionally).count() == 3);
    stalled.complete("stored");
    await().until(() -> calls.stream().allMatch(CompletableFuture::isDone));
    assertThat(work.start(new byte[2_000_000]).join())
        .as("one request always fits")
        .isEqualTo("stored");
    assertThatThrownBy(() -> RpcServer.builder().maxBufferedBytes(0))
        .hasMessageContaining("maxBufferedBytes=0");
  }

  @Test
  void serverWithMutualTlsAnswersProbesAndKeepsItsProcessAlive() throws Exception {
    X509Bundle own =
        new CertificateBuilder()
            .ecp256()
            .subject("CN=own")
            .addSanDnsName("localhost")
            .setIsCertificateAuthority(true)
            .buildSelfSigned();
    KeyStore keys = own.toKeyStore("secret".toCharArray());
    Tls tls =
        Tls.ofIdentity(keys, "secret".toCharArray())
            .withTrust(keys)
            .withClientAuth(Tls.ClientAuth.REQUIRED);
    TcpTransport transport = resources.closing(TcpTransport.builder().tls(tls).build());
    RpcServer server =
        serve(
            RpcServer.builder()
                .transport(transport)
                .service(Task.class, () -> RpcServer.currentCall().peer().getName()));

    try (Socket probe = new Socket("localhost", server.port())) {
      probe.getOutputStream().write("GET /health HTTP/1.1\r\n\r\n".getBytes(UTF_8));
      assertThat(probe.getInputStream().readAllBytes()).asString(UTF_8).startsWith("HTTP/1.1 200");
    }
    assertThat(connect(server, patient().tls(tls)).service(Task.class).run()).isEqualTo("CN=own");
    assertThat(Thread.getAllStackTraces().keySet())
        .anyMatch(
            thread -> !thread.isDaemon() && thread.getName().contains("-" + server.port() + "-"));
    assertThatThrownBy(() -> connect(server, patient().tls(tls).transport(transport)))
        .hasMessageContaining("both set");
    assertThatThrownBy(
            RpcServer.builder().service(Task.class, () -> "").tls(tls).transport(transport)::build)
        .hasMessageContaining("both set");
  }

  interface Untyped {
    @SuppressWarnings("rawtypes")
    CompletableFuture start();
  }

  /** The method counted as void, so its result arrived as null. */
  @Test
  void futureWithoutATypeArgumentIsRejected() {
    assertThatThrownBy(() -> RpcServer.builder().service(Untyped.class, () -> null))
        .hasMessageContaining("needs a type argument");
  }

  /** The call used to wait until the next heartbeat, although the connection was free. */
  @Test
  void waitingCallIsSentWhenAnotherOneTimesOut() {
    Work handler =
        payload ->
            payload.length == 0
                ? CompletableFuture.completedFuture("done")
                : new CompletableFuture<>();
    RpcServer server =
        serve(RpcServer.builder().service(Work.class, handler).maxCalls(1).nonBlocking());
    Work work = connect(server, patient().keepAlive(Duration.ofHours(1))).service(Work.class);
    assertThat(work.start(NOTHING).join()).isEqualTo("done");

    CompletableFuture<String> hanging =
        Deadline.after(Duration.ofMillis(50)).call(() -> work.start(new byte[1]));

    assertThat(work.start(NOTHING).join()).isEqualTo("done");
    assertThatThrownBy(hanging::join).hasMessageContaining("DEADLINE_EXCEEDED");
  }

  /** A slow log holds the client between checking a new connection and publishing it. */
  @Test
  void clientReconnectsIfAConnectionEndsWhileItBecomesReady() {
    int port = FreePorts.next();
    RpcServerBuilder servers =
        RpcServer.builder().port(port).drainTime(Duration.ZERO).service(Task.class, () -> "done");
    CompletableFuture<Void> failed = new CompletableFuture<>();
    CompletableFuture<Void> connected = new CompletableFuture<>();
    CompletableFuture<Void> released = new CompletableFuture<>();
    UnsynchronizedAppenderBase<ILoggingEvent> slowLog =
        new UnsynchronizedAppenderBase<>() {
          @Override
          protected void append(ILoggingEvent event) {
            if (event.getFormattedMessage().matches("no connection with \\S+:" + port + " .*")) {
              failed.complete(null);
            } else if (event.getFormattedMessage().matches("connected with \\S+:" + port + " .*")) {
              connected.complete(null);
              released.join();
            }
          }
        };
    slowLog.start();
    Logger logger = (Logger) LoggerFactory.getLogger("io.ashlar.rpc.client.EndpointLink");
    logger.setLevel(Level.INFO);
    logger.addAppender(slowLog);
    try {
      TcpTransport transport = resources.closing(TcpTransport.builder().threads(8).build());
      RpcClient client =
          resources.closing(patient().transport(transport).address("localhost", port).build());
      failed.join();
      RpcServer first = serve(servers);
      connected.join();
      first.close();
      released.complete(null);

      serve(servers);

      await()
          .atMost(Duration.ofSeconds(50))
          .ignoreExceptions()
          .until(() -> client.service(Task.class).run().equals("done"));
    } finally {
      released.complete(null);
      logger.detachAppender(slowLog);
      logger.setLevel(null);
    }
  }
}
