package io.ashlar.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.network.TcpTransport;
import io.ashlar.resilience.Deadline;
import io.ashlar.rpc.wire.FrameLayout;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.HexFormat;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The protocol as a server in another language sees it. */
class ClientProtocolTest {
  private static final String PREFACE = "4153485201010000";
  private static final int REQUEST = 1;
  private static final int DATA = 4;
  private static final int METHOD = 6;
  private static final int MESSAGES = 11;
  private static final int MORE = 1;

  @RpcName("mail")
  interface Mail {
    CompletableFuture<String> send(String text);

    CompletableFuture<String> sendAll(byte[] texts);

    CompletableFuture<String> sendEach(CloseableIterator<String> texts);
  }

  /** A frame without its codec. */
  private record Frame(int type, int flags, int stream, int size) {}

  private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final TcpTransport transport = TcpTransport.ofDefaults();
  private final RpcClient client =
      RpcClient.builder().transport(transport).address("localhost", server.getLocalPort()).build();
  private final Mail mail = client.service(Mail.class);

  ClientProtocolTest() throws IOException {}

  @AfterEach
  void close() throws IOException {
    server.close(); // First: the transport would wait for connections that were never accepted.
    client.close();
    transport.close();
  }

  /** A connection as the server sees it, without any code of the module. */
  private final class Accepted implements AutoCloseable {
    private final Socket socket = server.accept();
    private final DataInputStream in = new DataInputStream(socket.getInputStream());

    Accepted() throws IOException {
      socket.setSoTimeout(10_000);
      in.skipNBytes(6);
      in.skipNBytes(in.readUnsignedShort());
      send(PREFACE);
    }

    void send(String... parts) throws IOException {
      ByteArrayOutputStream all = new ByteArrayOutputStream();
      for (String part : parts) {
        all.writeBytes(HexFormat.of().parseHex(part.replace(" ", "")));
      }
      socket.getOutputStream().write(all.toByteArray());
    }

    Frame read() throws IOException {
      int length = in.readUnsignedByte() << 16 | in.readUnsignedShort();
      int type = in.readUnsignedByte();
      int flags = in.readUnsignedByte();
      in.skipNBytes(1);
      int stream = in.readInt();
      in.skipNBytes(length);
      return new Frame(type, flags, stream, 10 + length);
    }

    /** Reads until the next call. */
    Frame readRequest() throws IOException {
      Frame frame = read();
      while (frame.type == METHOD) {
        frame = read();
      }
      assertThat(frame.type).isEqualTo(REQUEST);
      return frame;
    }

    /** Responds to a call with the text "ok". */
    void respond(Frame request) throws IOException {
      send("000003 02 00 01", HexFormat.of().toHexDigits(request.stream), "03 6F 6B");
    }

    @Override
    public void close() throws IOException {
      socket.close();
    }
  }

  @Test
  void requestOfThirtyTwoBytesTakesAtMostFiftyTwo() throws IOException {
    CompletableFuture<String> call = mail.send("a".repeat(32));
    try (Accepted connection = new Accepted()) {
      Frame first = connection.readRequest();
      connection.respond(first);

      assertThat(first.size).isLessThanOrEqualTo(52);
      assertThat(call.join()).isEqualTo("ok");
    }
  }

  @Test
  void prefaceWithoutSettingsGrantsTheDefaultCreditToAStream() throws IOException {
    CompletableFuture<String> call =
        mail.sendEach(CloseableIterator.of(Stream.of("a".repeat(20_000))));
    try (Accepted connection = new Accepted()) {
      Frame request = connection.readRequest();
      Frame messages = connection.read();
      connection.respond(request);

      assertThat(messages).isEqualTo(new Frame(MESSAGES, 0, request.stream, 10 + 16_384));
      assertThat(call.join()).isEqualTo("ok");
    }
  }

  /** The call reached no handler, so it is retried although it is not idempotent. */
  @Test
  void callBehindTheLastStreamOfAGoawayIsRetried() throws IOException {
    CompletableFuture<String> call = mail.send("a");
    try (Accepted connection = new Accepted()) {
      connection.readRequest();
      connection.send("000007 09 00 00 00000000", "00000000 0E 02 61"); // UNAVAILABLE: a
    }
    try (Accepted connection = new Accepted()) {
      connection.respond(connection.readRequest());

      assertThat(call.join()).isEqualTo("ok");
    }
  }

  @Test
  void callThatAGoawayCoversMayHaveBeenExecuted() throws IOException {
    CompletableFuture<String> call = mail.send("a");
    try (Accepted connection = new Accepted()) {
      connection.readRequest();
      connection.send("000007 09 00 00 00000000", "00000001 0E 02 61");
    }

    assertThatThrownBy(call::join)
        .hasCauseInstanceOf(RpcException.class)
        .hasMessageContaining("UNAVAILABLE")
        .hasMessageContaining("maybe executed");
  }

  @Test
  void shortCallIsSentBeforeTheRestOfALongOne() throws IOException {
    CompletableFuture<CompletableFuture<String>> longCall = new CompletableFuture<>();
    CompletableFuture<String> shortCall =
        CompletableFuture.supplyAsync(
                () -> {
                  longCall.complete(mail.sendAll(new byte[3_000_000]));
                  return mail.send("a");
                },
                transport.executor())
            .thenCompose(response -> response);
    try (Accepted connection = new Accepted()) {
      Frame beginning = connection.readRequest();
      Frame whole = connection.readRequest();
      connection.respond(whole);

      assertThat(beginning.flags).isEqualTo(MORE | FrameLayout.SIZED);
      assertThat(shortCall.join()).isEqualTo("ok");
      Frame rest;
      do {
        rest = connection.read();
        assertThat(rest.type).isEqualTo(DATA);
      } while (rest.flags == MORE);
      connection.respond(beginning);
      assertThat(longCall.join().join()).isEqualTo("ok");
    }
  }

  /** Any process may listen at the port. */
  @Test
  void reportsAServerThatSendsNoPreface() throws IOException {
    try (Socket accepted = server.accept()) {
      assertThat(accepted.getInputStream().read()).isEqualTo('A');

      assertThatThrownBy(Deadline.after(Duration.ofMillis(100)).call(() -> mail.send("a"))::join)
          .hasMessageContaining("is it an RPC server?");
    }
  }

  /** Without this hint, a server with TLS looks like one that is down. */
  @Test
  void reportsAServerThatDisconnectsBeforeItsPreface() throws IOException {
    mail.send("a");
    server.accept().close();
    // The client opens another connection only after it has noticed the end of the first.
    server.accept().close();

    assertThatThrownBy(Deadline.after(Duration.ofMillis(300)).call(() -> mail.send("b"))::join)
        .hasCauseInstanceOf(RpcException.class)
        .hasMessageContaining("UNAVAILABLE")
        .hasMessageContaining("without a preface")
        .hasMessageContaining("TLS");
  }

  @Test
  void previouslyConnectedServerIsNotMistakenForATlsServer() throws IOException {
    CompletableFuture<String> call = mail.send("a");
    server.accept().close();
    try (Accepted connection = new Accepted()) {
      connection.respond(connection.readRequest());
      assertThat(call.join()).isEqualTo("ok");
    }
    try (Socket accepted = server.accept()) {
      assertThat(accepted.getInputStream().read()).isEqualTo('A');

      assertThatThrownBy(Deadline.after(Duration.ofMillis(100)).call(() -> mail.send("a"))::join)
          .hasMessageContaining("is it an RPC server?");
    }
  }
}
