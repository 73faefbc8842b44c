package io.ashlar.coordination;

import static io.ashlar.coordination.Clients.inThread;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Deque;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** The clients of one test, which share a prefix of their own and are closed after it. */
final class Clients implements AfterEachCallback {
  /** Long enough for any stall of a busy machine. */
  static final Duration LONG = Duration.ofSeconds(60);

  /** For tests that wait for an expiry or a timeout. They must tolerate one at any moment. */
  static final Duration SHORT = Duration.ofSeconds(1);

  final Backend backend;
  final String name = "t" + UUID.randomUUID();
  final CoordinationOptions options =
      CoordinationOptions.ofDefaults()
          .withPrefix(name)
          .withTimeToLive(LONG)
          .withTimeout(LONG.multipliedBy(5));

  private final Deque<AutoCloseable> open = new ConcurrentLinkedDeque<>();

  Clients(Backend backend) {
    this.backend = backend;
  }

  Coordinator coordinator(int port, CoordinationOptions options) {
    return closing(backend.open(port, options));
  }

  Coordinator coordinator() {
    return coordinator(backend.port(), options);
  }

  /** Returns a connection to the shared server that the test can cut. */
  Cable cable() {
    return closing(new Cable(backend.port()));
  }

  /**
   * Runs a scenario once to count its messages, and then once for each request and response, which
   * is lost. Each run gets its own client and name. The runs are concurrent, because they mostly
   * wait for reconnects.
   */
  void withEachMessageLost(BiConsumer<Coordinator, String> scenario) {
    int messages = runLosing(0, scenario);
    assertThat(messages).isGreaterThanOrEqualTo(2);
    IntStream.rangeClosed(1, messages)
        .mapToObj(position -> inThread(() -> runLosing(position, scenario)))
        .toList()
        .forEach(CompletableFuture::join);
    System.out.println(backend + ": lost each of " + messages + " messages");
  }

  private int runLosing(int position, BiConsumer<Coordinator, String> scenario) {
    Cable cable = cable();
    try (Coordinator client = coordinator(cable.port(), options)) {
      client.lock("connect-" + position).acquire().close();
      int before = cable.messages();
      cable.lose(position);
      scenario.accept(client, name + "-" + position);
      cable.lose(0);
      return cable.messages() - before;
    }
  }

  /** Starts a server of this test, which outlives its clients. */
  AutoCloseable server(int port) {
    return server(backend, port);
  }

  AutoCloseable server(Backend kind, int port) {
    open.addLast(unchecked(() -> kind.start(port)));
    return open.getLast();
  }

  <T extends AutoCloseable> T closing(T resource) {
    open.push(resource);
    return resource;
  }

  @Override
  public void afterEach(ExtensionContext context) {
    Thread.interrupted();
    open.forEach(Clients::close);
  }

  static ConditionFactory eventually() {
    return Awaitility.await()
        .atMost(LONG)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(10))
        .pollInSameThread();
  }

  static <T> CompletableFuture<T> inThread(Supplier<T> work) {
    return CompletableFuture.supplyAsync(work, task -> new Thread(task).start())
        .orTimeout(2 * LONG.toSeconds(), TimeUnit.SECONDS);
  }

  static void close(AutoCloseable resource) {
    unchecked(() -> {
      resource.close();
      return true;
    });
  }

  static <T> T unchecked(Callable<T> call) {
    try {
      return call.call();
    } catch (RuntimeException e) {
      throw e;
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }
}
