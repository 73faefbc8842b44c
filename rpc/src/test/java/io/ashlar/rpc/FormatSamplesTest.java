package io.ashlar.rpc;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ashlar.conventions.FormatSample;
import io.ashlar.resilience.bulkhead.Criticality;
import io.ashlar.resilience.limiter.RateLimitedException;
import io.ashlar.rpc.wire.FrameLayout;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Replays one side of connections that an earlier build has recorded; see {@code
 * docs/compatibility.md}.
 */
@Timeout(60)
class FormatSamplesTest {
  private static final String CALLS = "calls-cb6c7eed1.zip";
  private static final Duration DELAY = Duration.ofNanos(7_000_000_123L);
  private static final int REQUEST = 1;

  /** Needs several frames in both directions. */
  private static final String LONG_ITEM = "nut".repeat(30_000);

  record Order(String item, int count) {}

  record Shortage(int missing) {}

  public static final class SoldOutException extends Exception {
    private static final long serialVersionUID = 1L;

    public SoldOutException(String message) {
      super(message);
    }
  }

  @RpcName("stock")
  interface Stock {
    Order take(Order order) throws SoldOutException;
  }

  @RpcName("echo")
  interface Echo {
    CloseableIterator<String> repeat(CloseableIterator<String> words);
  }

  /** A call, what its handler sees, and what its caller must get. */
  enum Exchange {
    RESULT("2 of tea for acme, CRITICAL") {
      @Override
      void call(RpcClient client) throws Exception {
        Metadata metadata = Metadata.empty().with("tenant", "acme").with(Criticality.CRITICAL);
        assertThat(metadata.call(() -> take(client, "tea"))).isEqualTo(new Order("tea", 2));
      }
    },
    LONG_MESSAGES("2 of " + LONG_ITEM) {
      @Override
      void call(RpcClient client) throws Exception {
        assertThat(take(client, LONG_ITEM)).isEqualTo(new Order(LONG_ITEM, 2));
      }
    },
    DETAIL("2 of jam") {
      @Override
      void call(RpcClient client) {
        RpcException failure = failureOf(client, "jam");
        assertThat(failure.code()).isEqualTo(StatusCode.ABORTED);
        assertThat(failure.reason()).isEqualTo("too few");
        assertThat(failure.detail(Shortage.class)).hasValue(new Shortage(1));
        assertThat(failure.maybeExecuted()).isTrue();
      }
    },
    DECLARED_EXCEPTION("2 of figs") {
      @Override
      void call(RpcClient client) {
        assertThatThrownBy(() -> take(client, "figs"))
            .isInstanceOf(SoldOutException.class)
            .hasMessage("no figs");
      }
    },
    STREAMS("[one, two]") {
      @Override
      void call(RpcClient client) {
        CloseableIterator<String> words = CloseableIterator.of(Stream.of("one", "two"));
        try (CloseableIterator<String> echoes = client.service(Echo.class).repeat(words)) {
          assertThat(echoes).toIterable().containsExactly("one", "two");
        }
      }
    };

    final String seenByHandler;

    Exchange(String seenByHandler) {
      this.seenByHandler = seenByHandler;
    }

    abstract void call(RpcClient client) throws Exception;
  }

  private interface Caller {
    void call(RpcClient client) throws Exception;
  }

  @TempDir Path directory;

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<String> handled = new CopyOnWriteArrayList<>();

  @AfterEach
  void stopThreads() {
    threads.shutdownNow();
  }

  @ParameterizedTest
  @EnumSource
  void serverUnderstandsAnEarlierClient(Exchange exchange) throws Exception {
    FormatSample.extract(CALLS, directory, this::recordCalls);

    try (RpcServer server = serve();
        Socket client = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
      Files.copy(directory.resolve(exchange + ".client"), client.getOutputStream());

      eventually(() -> assertThat(handled).containsExactly(exchange.seenByHandler));
    }
  }

  @ParameterizedTest
  @EnumSource
  void clientUnderstandsAnEarlierServer(Exchange exchange) throws Exception {
    FormatSample.extract(CALLS, directory, this::recordCalls);

    replayServer(exchange.name(), exchange::call);
  }

  @Test
  void clientReadsTheDelayOfARateLimit() throws Exception {
    FormatSample.extract(
        "rate-limit-aa005f1c8.zip",
        directory,
        () -> record("LIMIT", client -> failureOf(client, "rice")));

    replayServer(
        "LIMIT", client -> assertThat(failureOf(client, "rice").retryAfter()).hasValue(DELAY));
  }

  private static Order take(RpcClient client, String item) throws SoldOutException {
    return client.service(Stock.class).take(new Order(item, 2));
  }

  private static RpcException failureOf(RpcClient client, String item) {
    return assertThrows(RpcException.class, () -> take(client, item));
  }

  private RpcServer serve() {
    return RpcServer.builder()
        .service(Stock.class, this::handle)
        .service(Echo.class, this::repeat)
        .build();
  }

  private Order handle(Order order) throws SoldOutException {
    Metadata metadata = RpcServer.currentCall().metadata();
    String tenant = metadata.get("tenant");
    String suffix = tenant == null ? "" : " for " + tenant + ", " + metadata.criticality();
    handled.add(order.count + " of " + order.item + suffix);
    return switch (order.item) {
      case "jam" -> throw new RpcException(StatusCode.ABORTED, "too few", new Shortage(1));
      case "figs" -> throw new SoldOutException("no figs");
      case "rice" -> throw new RateLimitedException("quota", 1, DELAY.toNanos());
      default -> order;
    };
  }

  private CloseableIterator<String> repeat(CloseableIterator<String> words) {
    List<String> all = new ArrayList<>();
    words.forEachRemaining(all::add);
    handled.add(all.toString());
    return CloseableIterator.of(all.stream());
  }

  private void replayServer(String name, Caller caller) throws Exception {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        InputStream recorded = Files.newInputStream(directory.resolve(name + ".server"))) {
      threads.submit(() -> {
        try (Socket socket = server.accept()) {
          DataInputStream fromClient = new DataInputStream(socket.getInputStream());
          readPreface(fromClient);
          socket.getOutputStream().write(readPreface(recorded));
          skipRequest(fromClient);
          recorded.transferTo(socket.getOutputStream());
          return fromClient.readAllBytes();
        }
      });
      try (RpcClient client = connect(server)) {
        caller.call(client);
      }
    }
  }

  private static byte[] readPreface(InputStream in) throws IOException {
    byte[] header = in.readNBytes(8);
    byte[] settings = in.readNBytes(ByteBuffer.wrap(header).getShort(6));
    return ByteBuffer.allocate(header.length + settings.length).put(header).put(settings).array();
  }

  /** Skips frames until the last piece of a call's parameters has arrived. */
  private static void skipRequest(DataInputStream in) throws IOException {
    boolean hasBegun = false;
    boolean hasMore;
    do {
      int lengthAndType = in.readInt();
      hasBegun |= (lengthAndType & 0xFF) == REQUEST;
      hasMore = (in.readByte() & FrameLayout.MORE) != 0;
      in.skipNBytes(5 + (lengthAndType >>> 8));
    } while (!hasBegun || hasMore);
  }

  private static RpcClient connect(ServerSocket server) {
    return RpcClient.builder()
        .address("localhost", server.getLocalPort())
        .timeout(Duration.ofMinutes(1))
        .checksums()
        .build();
  }

  private void recordCalls() throws Exception {
    for (Exchange exchange : Exchange.values()) {
      record(exchange.name(), exchange::call);
    }
  }

  private void record(String name, Caller caller) throws Exception {
    try (RpcServer server = serve();
        ServerSocket tap = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        Socket toServer = new Socket(InetAddress.getLoopbackAddress(), server.port());
        RpcClient client = connect(tap);
        Socket toClient = tap.accept()) {
      threads.submit(() -> relay(toClient, toServer, directory.resolve(name + ".client")));
      threads.submit(() -> relay(toServer, toClient, directory.resolve(name + ".server")));
      caller.call(client);
    }
  }

  private static Path relay(Socket from, Socket to, Path copy) throws IOException {
    byte[] buffer = new byte[1 << 16];
    try (OutputStream file = Files.newOutputStream(copy)) {
      for (int count; (count = from.getInputStream().read(buffer)) > 0; ) {
        file.write(buffer, 0, count);
        to.getOutputStream().write(buffer, 0, count);
      }
    }
    return copy;
  }
}
