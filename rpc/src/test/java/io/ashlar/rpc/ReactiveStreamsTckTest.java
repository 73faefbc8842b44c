package io.ashlar.rpc;

import static io.ashlar.rpc.Resources.clientOf;
import static org.awaitility.Awaitility.await;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Comparator;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Flow;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.reactivestreams.tck.TestEnvironment;
import org.reactivestreams.tck.flow.FlowPublisherVerification;
import org.reactivestreams.tck.flow.FlowSubscriberBlackboxVerification;
import org.testng.SkipException;

/**
 * The Reactive Streams TCK for the publishers and the subscribers of both sides, over real
 * connections. Its TestNG methods run as dynamic tests, and one that it would skip fails.
 */
@Tag("ci")
class ReactiveStreamsTckTest {
  private static final long SIGNAL_MILLIS = 10_000;
  private static final long SILENCE_MILLIS = 20;

  /** TCK 1.0.4 miscalculates its remaining time, so it polls only once for an expected error. */
  private static final long POLL_MILLIS = 1_500;

  /** The optional rules for publishers with several subscribers. */
  private static final String SEVERAL_SUBSCRIBERS = "optional_spec111";

  @RpcName("numbers")
  interface Numbers {
    CloseableIterator<Long> download(long count);

    CompletableFuture<Void> upload(CloseableIterator<Long> numbers);

    Flow.Publisher<Long> listen();
  }

  @RpcName("numbers")
  interface FlowNumbers {
    Flow.Publisher<Long> download(long count);

    CompletableFuture<Void> upload(Flow.Publisher<Long> numbers);
  }

  @RpcName("numbers")
  interface Served {
    CloseableIterator<Long> download(long count);

    CompletableFuture<Void> upload(Flow.Publisher<Long> numbers);

    Flow.Publisher<Long> listen();
  }

  @RegisterExtension final Resources resources = new Resources();
  private final BlockingQueue<Flow.Publisher<Long>> uploads = new LinkedBlockingQueue<>();
  private final BlockingQueue<Flow.Subscriber<? super Long>> subscribers =
      new LinkedBlockingQueue<>();
  private final Served handler =
      new Served() {
        @Override
        public CloseableIterator<Long> download(long count) {
          if (count < 0) {
            throw new RpcException(StatusCode.INVALID_ARGUMENT, "negative");
          }
          return numbers(count);
        }

        @Override
        public CompletableFuture<Void> upload(Flow.Publisher<Long> numbers) {
          uploads.add(numbers);
          return new CompletableFuture<>();
        }

        @Override
        public Flow.Publisher<Long> listen() {
          return subscribers::add;
        }
      };
  private final RpcServer server =
      resources.closing(
          RpcServer.builder().drainTime(Duration.ZERO).service(Served.class, handler).build());
  private final RpcClient client = resources.closing(clientOf(server).build());

  private static CloseableIterator<Long> numbers(long count) {
    return CloseableIterator.of(LongStream.range(0, count).boxed());
  }

  private static TestEnvironment environment() {
    return new TestEnvironment(SIGNAL_MILLIS, SILENCE_MILLIS, POLL_MILLIS);
  }

  private static <T> T take(BlockingQueue<T> queue) {
    await().pollInterval(Duration.ofMillis(1)).until(() -> !queue.isEmpty());
    return queue.remove();
  }

  @BeforeEach
  void expectFailedSources() {
    resources.closing(new LogCapture());
  }

  @TestFactory
  Stream<DynamicTest> resultAtTheClient() {
    return ofPublisher(
        client.service(FlowNumbers.class)::download,
        () -> client.service(FlowNumbers.class).download(-1));
  }

  /** A call has one stream, so this publisher accepts one subscriber. */
  @TestFactory
  Stream<DynamicTest> argumentAtTheServer() {
    Numbers remote = client.service(Numbers.class);
    return ofPublisher(
            count -> {
              remote.upload(numbers(count));
              return take(uploads);
            },
            () -> {
              CompletableFuture<Void> call = remote.upload(numbers(1));
              Flow.Publisher<Long> publisher = take(uploads);
              call.cancel(true);
              return publisher;
            })
        .filter(test -> !test.getDisplayName().startsWith(SEVERAL_SUBSCRIBERS));
  }

  @TestFactory
  Stream<DynamicTest> subscriberOfTheServer() {
    return ofSubscriber(() -> Collector.all(client.service(Numbers.class).listen()));
  }

  @TestFactory
  Stream<DynamicTest> subscriberOfTheClient() {
    return ofSubscriber(() -> client.service(FlowNumbers.class).upload(subscribers::add));
  }

  private static Stream<DynamicTest> ofPublisher(
      LongFunction<Flow.Publisher<Long>> publishers, Supplier<Flow.Publisher<Long>> failed) {
    return testsOf(() ->
        new FlowPublisherVerification<Long>(environment(), 500) {
          @Override
          public Flow.Publisher<Long> createFlowPublisher(long count) {
            return publishers.apply(count);
          }

          @Override
          public Flow.Publisher<Long> createFailedFlowPublisher() {
            return failed.get();
          }
        });
  }

  private Stream<DynamicTest> ofSubscriber(Runnable call) {
    return testsOf(() ->
        new FlowSubscriberBlackboxVerification<Long>(environment()) {
          @Override
          @SuppressWarnings("unchecked")
          public Flow.Subscriber<Long> createFlowSubscriber() {
            call.run();
            return (Flow.Subscriber<Long>) take(subscribers);
          }

          @Override
          public Long createElement(int element) {
            return (long) element;
          }

          @Override
          public ExecutorService publisherExecutorService() {
            return ForkJoinPool.commonPool();
          }
        });
  }

  private static Stream<DynamicTest> testsOf(Supplier<Object> verifications) {
    return Stream.of(verifications.get().getClass().getMethods())
        .filter(method -> method.getName().matches("(required|optional|stochastic)_.*"))
        .sorted(Comparator.comparing(Method::getName))
        .map(method ->
            DynamicTest.dynamicTest(
                method.getName(),
                () -> {
                  try {
                    method.invoke(verifications.get());
                  } catch (InvocationTargetException e) {
                    throw e.getCause() instanceof SkipException
                        ? new AssertionError(e.getCause())
                        : e.getCause();
                  }
                }));
  }
}
