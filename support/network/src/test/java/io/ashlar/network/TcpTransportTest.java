package io.ashlar.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.conventions.NettyLeaks;
import io.ashlar.testkit.process.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** TCP over loopback. */
@ExtendWith(NettyLeaks.class)
class TcpTransportTest extends TransportContractTest {
  private final TcpTransport client = TcpTransport.ofDefaults();
  private final TcpTransport server = TcpTransport.builder().name("server").threads(2).build();

  @AfterEach
  void closeTransports() {
    client.close();
    server.close();
    client.close();
  }

  @Override
  protected Transport client() {
    return client;
  }

  @Override
  protected Transport server() {
    return server;
  }

  @Override
  protected InetSocketAddress address() {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.next());
  }

  @Override
  protected void await(BooleanSupplier condition) {
    Awaitility.await().pollInterval(Duration.ofMillis(2)).until(condition::getAsBoolean);
  }

  /** Fails if a server that restarts on its port can get "Address already in use". */
  @Test
  void portIsFreeAsSoonAsItsListenerIsClosed() {
    InetSocketAddress address = address();
    for (int restart = 0; restart < 100; restart++) {
      server.listen(address, connection -> new Recorder()).close();

      assertThat(FreePorts.isFree(address.getPort())).isTrue();
    }
  }

  @Test
  void unknownHostIsNamedInTheFailureToListen() {
    InetSocketAddress nowhere = InetSocketAddress.createUnresolved("nowhere", 1);

    assertThatThrownBy(() -> server.listen(nowhere, connection -> null))
        .hasMessageContaining("nowhere")
        .hasMessageContaining("the host is unknown");
  }

  /** Both the old and the new server of a name may be listed, and only one of them runs. */
  @Test
  void triesAllAddressesOfAName() throws IOException {
    Recorder accepted = new Recorder();
    Listener listener = server.listen(address(), connection -> accepted);
    InetAddress rejecting = InetAddress.getByName("127.0.0.2");
    InetAddress serving = listener.address().getAddress();
    TcpTransportBuilder options = TcpTransport.builder();
    options.hosts = name -> new InetAddress[] {rejecting, serving};
    try (TcpTransport transport = options.build()) {
      Recorder handler = new Recorder();
      int port = listener.address().getPort();

      transport.connect(
          InetSocketAddress.createUnresolved("shop.example", port), connection -> handler);

      await(() -> handler.opened && accepted.opened);
      assertThat(handler.closes).hasValue(0);
    }
  }

  @Test
  void resolvesNamesOutsideOfItsThreads() {
    Listener listener = server.listen(address(), connection -> new Recorder());
    Recorder handler = new Recorder();

    client.connect(
        InetSocketAddress.createUnresolved("localhost", listener.address().getPort()),
        connection -> handler);

    await(() -> handler.opened);
  }

  @Test
  void handlerThatFailsLosesItsConnectionAndNoOther() {
    Recorder first = connect();
    accepted().reader =
        bytes -> {
          throw new IllegalArgumentException("planned");
        };
    first.write("x");

    await(() -> accepted().closes.get() == 1 && first.closes.get() == 1);
    assertThat(accepted().cause).hasRootCauseMessage("planned");
    assertThat(first.cause).isNotNull();
  }

  @Test
  void rejectsCallsOfOtherThreads() {
    Recorder handler = connect();

    assertThatThrownBy(() -> handler.connection().flush())
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining(Thread.currentThread().getName());
    assertThat(client.isTransportThread()).isFalse();
  }

  @Test
  void addressInUseIsNamed() {
    Listener listener = server.listen(address(), connection -> new Recorder());

    assertThatThrownBy(() -> client.listen(listener.address(), connection -> new Recorder()))
        .isInstanceOf(UncheckedIOException.class)
        .hasMessageContaining(String.valueOf(listener.address().getPort()));
  }

  @Test
  void closedTransportRejectsConnectionsAndEndsItsOwn() {
    Recorder handler = connect();

    client.close();

    assertThat(handler.closes).hasValue(1);
    assertThatThrownBy(() -> client.connect(address(), connection -> handler))
        .isInstanceOf(IllegalStateException.class);
    assertThatThrownBy(() -> client.listen(address(), connection -> handler))
        .isInstanceOf(IllegalStateException.class);
    await(() -> accepted().closes.get() == 1);
  }

  @Test
  void canBeClosedByItsOwnThread() {
    AtomicReference<Boolean> closed = new AtomicReference<>(false);
    client
        .executor()
        .execute(() -> {
          client.close();
          closed.set(true);
        });

    await(closed::get);
    await(() -> client.executor().isTerminated());
  }

  @Test
  void optionsAreChecked() {
    TcpTransportBuilder builder = TcpTransport.builder();

    assertThatThrownBy(() -> builder.threads(0)).hasMessageContaining("threads=0");
    assertThatThrownBy(() -> builder.maxUnsentBytes(1)).hasMessageContaining("maxUnsentBytes=1");
    assertThatThrownBy(() -> builder.connectTimeout(Duration.ZERO))
        .hasMessageContaining("connectTimeout=PT0S");
  }

  @Test
  void bytesGoDirectlyIntoTheBufferOfTheHandler() throws IOException {
    byte[] sent = new byte[300_001];
    new Random(1).nextBytes(sent);
    ByteBuffer target = ByteBuffer.allocate(sent.length - 1);
    CompletableFuture<Byte> following = new CompletableFuture<>();
    ConnectionHandler handler =
        new ConnectionHandler() {
          @Override
          public ByteBuffer readTarget() {
            return target.hasRemaining() ? target : null;
          }

          @Override
          public void onRead(ByteBuffer bytes) {
            if (bytes.hasRemaining()) {
              following.complete(bytes.get());
            }
          }

          @Override
          public void onClosed(IOException cause) {}
        };

    try (TcpTransport own = TcpTransport.ofDefaults();
        Socket socket = new Socket()) {
      socket.connect(
          own.listen(new InetSocketAddress("localhost", 0), connection -> handler).address());
      socket.getOutputStream().write(sent);

      assertThat(following.join()).isEqualTo(sent[sent.length - 1]);
      assertThat(target.array()).isEqualTo(Arrays.copyOf(sent, sent.length - 1));
    }
  }

  @Test
  @Tag("long")
  void closeThatCannotSendTheLastBytesFailsOnBothSides() throws IOException {
    try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Recorder sender = new Recorder();
      sender.connection =
          client.connect(
              (InetSocketAddress) listener.getLocalSocketAddress(), connection -> sender);
      try (Socket receiver = listener.accept()) {
        await(() -> sender.opened);

        sender.run(connection -> {
          connection.write(new byte[32 << 20], 0, 32 << 20);
          connection.close();
        });

        await(() -> sender.closes.get() > 0);
        assertThat(sender.cause).hasMessageContaining("did not read the last bytes");
        assertThatThrownBy(receiver.getInputStream()::readAllBytes).isInstanceOf(IOException.class);
      }
    }
  }

  /**
   * Fails if the thread ends immediately, and both sides take the truncated stream for a complete
   * one.
   */
  @Test
  @Tag("long")
  void transportThatItsOwnThreadClosesSendsTheLastBytesOrFails() throws IOException {
    try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Recorder sender = new Recorder();
      sender.connection =
          client.connect(
              (InetSocketAddress) listener.getLocalSocketAddress(), connection -> sender);
      try (Socket receiver = listener.accept()) {
        await(() -> sender.opened);

        sender.run(connection -> {
          connection.write(new byte[32 << 20], 0, 32 << 20);
          client.close();
        });

        await(() -> client.executor().isTerminated());
        assertThat(sender.cause).hasMessageContaining("did not read the last bytes");
        assertThatThrownBy(receiver.getInputStream()::readAllBytes).isInstanceOf(IOException.class);
      }
    }
  }
}
