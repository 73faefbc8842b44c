package io.ashlar.rpc;

import static io.ashlar.rpc.Resources.clientOf;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.ashlar.conventions.LogCapture;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.rpc.stream.ReceiveWindows;
import io.micrometer.context.ContextRegistry;
import java.time.Duration;
import java.util.Arrays;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.slf4j.MDC;

/** Streams when something goes wrong. */
@Timeout(120)
class StreamTest {
  @RpcName("feed")
  interface Feed {
    CloseableIterator<byte[]> open() throws Gone;
  }

  @RpcName("feed")
  interface UnaryFeed {
    byte[] open();
  }

  @RpcName("feed")
  interface TextFeed {
    CloseableIterator<String> open();
  }

  interface Sink {
    CompletableFuture<Integer> take(CloseableIterator<byte[]> messages, int count);
  }

  static final class Gone extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  @RegisterExtension final Resources resources = new Resources();
  private final AtomicLong produced = new AtomicLong();
  private final AtomicInteger closed = new AtomicInteger();
  private RpcServer server;

  private CloseableIterator<byte[]> source(LongFunction<byte[]> messages) {
    return CloseableIterator.of(
        Stream.iterate(0L, i -> i + 1)
            .peek(i -> produced.incrementAndGet())
            .map(messages::apply)
            .onClose(closed::incrementAndGet));
  }

  private CloseableIterator<byte[]> endless() {
    return source(i -> new byte[1_000]);
  }

  /** Blocks until its call is cancelled. */
  private CloseableIterator<byte[]> silent() {
    CompletableFuture<byte[]> cancelled = new CompletableFuture<>();
    RpcServer.currentCall().onCancel(() -> cancelled.complete(new byte[0]));
    return source(i -> cancelled.join());
  }

  private RpcClientBuilder serve(RpcServerBuilder builder) {
    server = resources.closing(builder.drainTime(Duration.ZERO).build());
    return clientOf(server);
  }

  private RpcClient client(Feed feed) {
    return resources.closing(serve(RpcServer.builder().service(Feed.class, feed)).build());
  }

  private static RpcException failureOf(Iterator<?> messages) {
    return catchThrowableOfType(RpcException.class, () -> messages.forEachRemaining(message -> {}));
  }

  @Test
  void stalledConsumersCostTheirWindowsAndDelayNoOtherStream() {
    Feed feed = client(this::endless).service(Feed.class);
    int stalled = 300; // more than the budget of the connection
    for (int i = 0; i < stalled; i++) {
      resources.closing(feed.open());
    }
    long perWindow = ReceiveWindows.MIN / 1_000 + 1;
    await().until(() -> produced.get() >= stalled * perWindow);
    assertThat(produced).hasValue(stalled * perWindow);
    assertThat(server.describe()).contains("300 open");

    try (CloseableIterator<byte[]> reading = feed.open()) {
      for (int i = 0; i < 5_000; i++) {
        reading.next();
      }
    }

    await().until(() -> closed.get() == 1);
    assertThat(produced.get())
        .isLessThan(stalled * perWindow + 5_000 + ReceiveWindows.MAX / 1_000 + 2);
  }

  @Test
  void failureFollowsTheMessagesAndReportsTheirNumber() {
    Feed feed =
        client(() ->
                source(i -> {
                  if (i == 100) {
                    throw new RpcException(StatusCode.DATA_LOSS, "corrupt page");
                  }
                  return new byte[1_000];
                }))
            .service(Feed.class);

    RpcException failure = failureOf(feed.open());

    assertThat(failure.messagesReceived()).isEqualTo(100);
    assertThat(failure).hasMessageContainingAll("DATA_LOSS: corrupt page", "100 messages");
    await().until(() -> closed.get() == 1);
  }

  @Test
  void serverThatShutsDownBreaksTheStreamAndClosesItsSource() {
    CloseableIterator<byte[]> messages = client(this::endless).service(Feed.class).open();
    messages.next();

    server.close();

    RpcException failure = failureOf(messages);
    assertThat(failure.code()).isEqualTo(StatusCode.UNAVAILABLE);
    assertThat(failure.messagesReceived()).isPositive();
    await().until(() -> closed.get() == 1);
  }

  @Test
  void declaredExceptionArrivesAsItself() {
    RpcClient client =
        client(() -> {
          throw new Gone();
        });

    assertThatThrownBy(client.service(Feed.class).open()::hasNext).isInstanceOf(Gone.class);
  }

  @Test
  @Tag("long")
  void streamHasAnIdleTimeoutInsteadOfADeadline() {
    RpcClientBuilder builder =
        serve(
            RpcServer.builder()
                .service(
                    Feed.class,
                    () -> source(i -> new byte[Deadline.current() == null ? 1_000 : 0])));
    RpcClient client =
        resources.closing(builder.streamIdleTimeout(Duration.ofMillis(1_500)).build());
    await().until(() -> client.describe().contains("connected, "));
    Feed feed = client.service(Feed.class);
    CloseableIterator<byte[]> messages = feed.open();
    assertThat(messages.next()).hasSize(1_000);

    await().until(() -> closed.get() == 1);

    assertThat(failureOf(messages))
        .hasMessageContainingAll("DEADLINE_EXCEEDED", "streamIdleTimeout");
  }

  @Test
  void waitingIteratorObeysTheDeadlineTheInterruptAndAClosedClient() {
    RpcClient client =
        resources.closing(serve(RpcServer.builder().service(Feed.class, this::silent)).build());
    Feed feed = client.service(Feed.class);

    assertThat(Deadline.after(Duration.ofMillis(20)).call(() -> failureOf(feed.open())))
        .isNotNull();
    CloseableIterator<byte[]> interrupted = feed.open();
    Thread.currentThread().interrupt();
    assertThat(failureOf(interrupted).code()).isEqualTo(StatusCode.CANCELLED);
    assertThat(Thread.interrupted()).isTrue();
    CloseableIterator<byte[]> open = feed.open();
    client.close();
    assertThat(failureOf(open).code()).isEqualTo(StatusCode.CANCELLED);
  }

  @Test
  void differencesBetweenVersionsAreNamed() {
    RpcClient client = client(this::endless);

    assertThatThrownBy(client.service(UnaryFeed.class)::open)
        .hasMessageContainingAll("UNIMPLEMENTED", "a stream as its result in the server's version");
    assertThat(failureOf(client.service(TextFeed.class).open()))
        .hasMessageContainingAll("message 1 cannot be decoded", "another type");
    await().until(() -> closed.get() == 1);
  }

  @Test
  void messageAboveTheLimitFailsOnlyItsStream() {
    RpcClientBuilder builder =
        serve(
            RpcServer.builder()
                .service(Feed.class, () -> source(i -> new byte[i < 2 ? 1 : 5_000])));
    Feed feed = resources.closing(builder.maxMessageBytes(2_000).build()).service(Feed.class);

    assertThat(failureOf(feed.open()))
        .hasMessageContainingAll("OUT_OF_RANGE", "message 3", "maxMessageBytes");
    assertThat(resources.closing(feed.open()).next()).hasSize(1);
  }

  @Test
  void sourcesThatBreakTheRulesFailTheirCall() {
    Iterator<CloseableIterator<byte[]>> sources = Arrays.asList(source(i -> null), null).iterator();
    Feed feed = client(sources::next).service(Feed.class);
    Sink sink = sink(RpcServer.builder());

    try (LogCapture log = LogCapture.of("io.ashlar.rpc").quiet()) {
      assertThat(failureOf(feed.open()).code()).isEqualTo(StatusCode.UNKNOWN);
      assertThat(failureOf(feed.open()).code()).isEqualTo(StatusCode.UNKNOWN);
      assertThat(log.text()).contains("a message of a stream is null", "the stream is null");
    }
    assertThatThrownBy(sink.take(null, 1)::join).hasMessageContaining("the stream is null");
  }

  private final CompletableFuture<RpcException> seenByHandler = new CompletableFuture<>();

  private Sink sink(RpcServerBuilder builder) {
    Sink handler =
        (messages, count) -> {
          int size = 0;
          try {
            for (int i = 0; i < count; i++) {
              size += messages.next().length;
            }
          } catch (RpcException e) {
            seenByHandler.complete(e);
          }
          return CompletableFuture.completedFuture(size);
        };
    return resources
        .closing(serve(builder.service(Sink.class, handler)).build())
        .service(Sink.class);
  }

  @Test
  void handlerThatRespondsEarlyEndsTheUpload() {
    assertThat(sink(RpcServer.builder()).take(endless(), 50).join()).isEqualTo(50_000);

    await().until(() -> closed.get() == 1);
  }

  @Test
  void uploadThatFailsIsNeverCompleteForTheHandler() {
    IllegalStateException cause = new IllegalStateException("disk");
    CloseableIterator<byte[]> failing =
        source(i -> {
          if (i == 200) {
            throw cause;
          }
          return new byte[1_000];
        });

    assertThatThrownBy(sink(RpcServer.builder()).take(failing, 500)::join).hasRootCause(cause);

    assertThat(seenByHandler.join().code()).isEqualTo(StatusCode.CANCELLED);
    assertThat(seenByHandler.join().messagesReceived()).isBetween(1L, 200L);
  }

  @Test
  void rejectedUploadIsNotRetriedWithTheRestOfItsSource() {
    Sink sink =
        sink(
            RpcServer.builder()
                .interceptor((call, next) -> {
                  throw new RpcException(StatusCode.UNAVAILABLE, "warming up");
                }));
    CloseableIterator<byte[]> source = endless();

    RpcException failure = (RpcException) catchThrowable(sink.take(source, 1)::join).getCause();

    assertThat(failure.isRetryable()).isFalse();
    await().until(() -> closed.get() == 1);
    assertThatThrownBy(source::hasNext).hasMessageContaining("closed");
  }

  @Test
  void serverLimitsTheMessagesOfAnUpload() {
    Sink sink = sink(RpcServer.builder().maxMessageBytes(2_000));

    assertThatThrownBy(sink.take(source(i -> new byte[3_000]), 1)::join)
        .hasMessageContainingAll("OUT_OF_RANGE", "maxMessageBytes");
  }

  /** The handler's success races with the abort, and must never reach the caller. */
  @Test
  void rejectedMessageFailsTheCallEvenIfTheHandlerIgnoresIt() {
    CompletableFuture<String> outcome = new CompletableFuture<>();
    Sink sink =
        sink(
            RpcServer.builder()
                .maxMessageBytes(2_000)
                .interceptor((call, next) -> {
                  call.onEnd(failure -> outcome.complete(String.valueOf(failure)));
                  return next.call();
                }));

    assertThatThrownBy(sink.take(source(i -> new byte[3_000]), 1)::join)
        .hasMessageContaining("OUT_OF_RANGE");
    assertThat(outcome.join()).contains("OUT_OF_RANGE");
  }

  @Test
  void iteratorOfACallThatIsNeverMadeIsClosed() {
    RpcClient client =
        resources.closing(
            serve(RpcServer.builder().service(Feed.class, this::endless))
                .interceptor(call -> {
                  throw new IllegalStateException("no token");
                })
                .build());

    assertThatThrownBy(client.service(Sink.class).take(endless(), 1)::join)
        .hasMessageContaining("no token");
    assertThat(closed).hasValue(1);
  }

  @Test
  void streamsWorkWithAShedderChecksumsAndWithoutThreads() {
    RpcServerBuilder builder =
        RpcServer.builder()
            .service(Feed.class, this::endless)
            .nonBlocking()
            .shedder(Bulkhead.builder(1).targetDelay(Duration.ofMillis(5)).build());
    Feed feed =
        resources.closing(serve(builder).nonBlocking().checksums().build()).service(Feed.class);

    CloseableIterator<byte[]> first = resources.closing(feed.open());
    IntStream.range(0, 2_000).forEach(i -> first.next());

    assertThat(resources.closing(feed.open()).next()).hasSize(1_000);
  }

  @Test
  void sourcesAndCallbacksRunInTheContextOfTheirCall() {
    ThreadLocal<String> tenant = new ThreadLocal<>();
    ContextRegistry.getInstance().registerThreadLocalAccessor("tenant", tenant);
    resources.closing(() -> ContextRegistry.getInstance().removeThreadLocalAccessor("tenant"));
    CompletableFuture<Void> attached = new CompletableFuture<>();
    RpcServerBuilder builder =
        RpcServer.builder()
            .service(
                Feed.class,
                () ->
                    source(i ->
                        (MDC.get("user") + " " + RpcServer.currentCall().method()).getBytes(UTF_8)))
            .service(
                CallThreadsTest.BlockingRace.class, () -> attached.thenApply(none -> "go").join())
            .interceptor((call, next) -> {
              MDC.put("user", "ada");
              return next.call();
            });
    RpcClient client = resources.closing(serve(builder).build());

    MDC.put("request", "7");
    tenant.set("acme");
    CompletableFuture<String> callback =
        client
            .service(CallThreadsTest.Race.class)
            .awaitStart()
            .thenApply(go -> MDC.get("request") + " " + tenant.get());
    MDC.clear();
    tenant.remove();
    attached.complete(null);

    await().until(callback::isDone);
    assertThat(callback.join()).isEqualTo("7 acme");
    assertThat(resources.closing(client.service(Feed.class).open()).next())
        .asString()
        .isEqualTo("ada feed/open");
  }

  interface TwoStreams {
    void merge(CloseableIterator<String> a, CloseableIterator<String> b);
  }

  interface JavaStream {
    Stream<String> lines();
  }

  @Test
  void unsupportedSignaturesAreRejectedWithASuggestedFix() {
    RpcClient client = client(this::endless);

    assertThatThrownBy(() -> client.service(TwoStreams.class))
        .hasMessageContaining("only one parameter");
    assertThatThrownBy(() -> client.service(JavaStream.class))
        .hasMessageContaining("CloseableIterator<...>");
  }
}
