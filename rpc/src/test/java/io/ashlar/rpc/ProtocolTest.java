package io.ashlar.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The protocol as a client in another language sees it: bytes of {@code docs/formats/rpc.md}. */
class ProtocolTest {
  private static final String PREFACE = "41534852 01 01 0000";
  private static final String METHOD =
      "00000F 06 00 00 00000000" + "00 0E 677265657465722F6772656574";
  private static final String REQUEST = "000008 01 00 01 00000001" + "00 C0843D 04416461";
  private static final String RESPONSE = "00000A 02 00 01 00000001" + "0A48656C6C6F20416461";

  @RpcName("greeter")
  interface Greeter {
    String greet(String name);
  }

  private final AtomicBoolean healthy = new AtomicBoolean(true);
  private final RpcServer server =
      RpcServer.builder()
          .service(Greeter.class, name -> "Hello " + name)
          .health(healthy::get)
          .drainTime(Duration.ofMillis(100))
          .build();

  @AfterEach
  void close() {
    server.close();
  }

  private static byte[] hex(String text) {
    return HexFormat.of().parseHex(text.replace(" ", ""));
  }

  private static String hex(byte[] bytes) {
    return HexFormat.of().withUpperCase().formatHex(bytes);
  }

  /** A client without any code of the module. */
  private final class RawClient implements AutoCloseable {
    final Socket socket;

    RawClient() throws IOException {
      this(server);
    }

    RawClient(RpcServer to) throws IOException {
      socket = new Socket(InetAddress.getLoopbackAddress(), to.port());
      socket.setSoTimeout(10_000);
    }

    RawClient send(String... parts) throws IOException {
      ByteArrayOutputStream all = new ByteArrayOutputStream();
      for (String part : parts) {
        all.writeBytes(hex(part));
      }
      socket.getOutputStream().write(all.toByteArray());
      return this;
    }

    String read(int length) throws IOException {
      return hex(socket.getInputStream().readNBytes(length));
    }

    /** Reads the server's preface and returns what follows until the end of the connection. */
    String readToEnd() throws IOException {
      String all = hex(socket.getInputStream().readAllBytes());
      return all.startsWith("41534852")
          ? all.substring(16 + 2 * Integer.parseInt(all.substring(12, 16), 16))
          : all;
    }

    void skipPreface() throws IOException {
      String head = read(8);
      assertThat(head).startsWith("415348520101");
      read(Integer.parseInt(head.substring(12), 16));
    }

    @Override
    public void close() throws IOException {
      socket.close();
    }
  }

  @Test
  void documentedCallGetsTheDocumentedResponse() throws IOException {
    try (RawClient client = new RawClient()) {
      client.send(PREFACE, METHOD, REQUEST).skipPreface();

      assertThat(client.read(20)).isEqualTo(hex(hex(RESPONSE)));
    }
  }

  @Test
  void frameMayArriveByteByByte() throws IOException {
    try (RawClient client = new RawClient()) {
      client.socket.setTcpNoDelay(true);
      for (byte each : hex(PREFACE + METHOD + REQUEST)) {
        client.socket.getOutputStream().write(each);
      }
      client.skipPreface();

      assertThat(client.read(20)).isEqualTo(hex(hex(RESPONSE)));
    }
  }

  @Test
  void pingIsAnsweredWithHealthAndLoad() throws IOException {
    try (RawClient client = new RawClient()) {
      client.send(PREFACE, "000008 07 00 00 00000000 0102030405060708").skipPreface();

      assertThat(client.read(21)).isEqualTo("00000B08000000000000" + "0102030405060708" + "010000");
    }
  }

  @Test
  void unknownTypesAreSkippedIfTheirSenderAllowsIt() throws IOException {
    try (RawClient client = new RawClient()) {
      client.send(PREFACE, METHOD, "000002 63 80 00 00000000 FFFF", REQUEST).skipPreface();
      assertThat(client.read(20)).isEqualTo(hex(hex(RESPONSE)));
    }
    assertEnds("type=99", PREFACE, "000002 63 00 00 00000000 FFFF");
  }

  /** Each breach ends the connection with a GOAWAY that names it. */
  @Test
  void protocolViolationsAreReported() throws IOException {
    assertEnds("stream=1, must be above 1", PREFACE, METHOD, REQUEST, REQUEST);
    assertEnds("frame length 16777215", PREFACE, "FFFFFF 01 00 01 00000001");
    assertEnds("must be below 4096", PREFACE, "000004 06 00 00 00000000 FF FF 03 01");
    assertEnds(
        "stream=7 received a frame before its request", PREFACE, "000001 04 00 01 00000007 00");
    assertEnds(
        "ends before its number is complete", PREFACE, METHOD, "000001 01 00 01 00000001 00");
    assertEnds("metadata size 9000", PREFACE, METHOD, "000006 01 04 01 00000001 00 C0843D A846");
    assertEnds("no common version", "41534852 09 02 0000");
  }

  private void assertEnds(String reason, String... parts) throws IOException {
    try (RawClient client = new RawClient()) {
      String response = client.send(parts).readToEnd();
      assertThat(new String(hex(response), StandardCharsets.ISO_8859_1)).contains(reason);
    }
  }

  @Test
  void floodOfPingsEndsTheConnection() throws IOException {
    assertEnds("pings", PREFACE, "000008 07 00 00 00000000 0102030405060708".repeat(10_500));
  }

  /** They prove that the connection lives, also when there are many. */
  @Test
  void responsesToPingsAreNotCounted() throws IOException {
    try (RawClient client = new RawClient()) {
      client
          .send(
              PREFACE, "000008 08 00 00 00000000 0102030405060708".repeat(10_500), METHOD, REQUEST)
          .skipPreface();

      assertThat(client.read(20)).isEqualTo(hex(hex(RESPONSE)));
    }
  }

  @Test
  void otherProtocolsAreClosedWithoutAResponseTheyCouldMisread() throws IOException {
    try (RawClient client = new RawClient()) {
      assertThat(client.send("1603010200010001FC0303").readToEnd()).doesNotContain("48656C6C6F");
    }
  }

  /** The request is counted in {@code ClientProtocolTest}. */
  @Test
  void responseOfThirtyTwoBytesTakesAtMostFiftyTwo() throws IOException {
    String text = "1B" + "61".repeat(26); // the response begins with "Hello "
    try (RawClient client = new RawClient()) {
      client.send(PREFACE, METHOD, "00001F 01 00 01 00000001 00 C0843D", text).skipPreface();

      int length = Integer.parseInt(client.read(3), 16);
      assertThat(client.read(7 + length)).endsWith("61".repeat(26));
      assertThat(10 + length).isLessThanOrEqualTo(52);
    }
  }

  /** Otherwise a client could start handlers without limit ("rapid reset", CVE-2023-44487). */
  @Test
  void cancelledCallsCountUntilTheirHandlersEnd() throws IOException, InterruptedException {
    CountDownLatch started = new CountDownLatch(1);
    CountDownLatch release = new CountDownLatch(1);
    Greeter slow =
        name -> {
          started.countDown();
          try {
            release.await();
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
          return name;
        };
    try (RpcServer busy = RpcServer.builder().service(Greeter.class, slow).maxCalls(1).build();
        RawClient client = new RawClient(busy)) {
      client.send(PREFACE, METHOD, REQUEST).skipPreface();
      // A call that is cancelled while it is still queued never runs, and frees its slot.
      assertThat(started.await(1, TimeUnit.MINUTES)).isTrue();

      client.send("000000 05 00 00 00000001", "000008 01 00 01 00000002 00 C0843D 04416461");

      assertThat(client.read(11)).matches("...... 03 10 00 00000002 08".replace(" ", ""));
      release.countDown();
    }
  }

  /** Otherwise a client could fill the memory with names that it never calls. */
  @Test
  void unknownNamesAreTruncated() throws IOException {
    String name = "91 4E" + "61".repeat(10_000);
    try (RawClient client = new RawClient()) {
      client.send(PREFACE, "002713 06 00 00 00000000 00", name, REQUEST).skipPreface();

      assertThat(Integer.parseInt(client.read(3), 16)).isLessThan(500);
    }
  }

  /**
   * It never becomes load. A balancer that asks for the load would avoid the server indefinitely.
   */
  @Test
  void requestThatIsNeverCompletedIsNotCountedAsLoad() throws IOException {
    String ping = "000008 07 00 00 00000000 0102030405060708";
    try (RawClient client = new RawClient()) {
      client
          .send(PREFACE, METHOD, ping, "00000C 01 09 01 00000001 00000010 00 C0843D 04416461")
          .send("000000 05 00 00 00000001", ping)
          .skipPreface();

      client.read(21);
      assertThat(client.read(21)).isEqualTo("00000B08000000000000" + "0102030405060708" + "010000");
    }
  }

  private String http(String request) throws IOException {
    try (RawClient client = new RawClient()) {
      client.socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      return new String(client.socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
    }
  }

  @Test
  void servesHealthChecksOverHttp() throws IOException {
    String get = "GET /health HTTP/1.1\r\nHost: a\r\n\r\n";

    assertThat(http(get)).startsWith("HTTP/1.1 200 OK\r\n").endsWith("\r\n\r\nserving\n");
    healthy.set(false);
    assertThat(http(get)).startsWith("HTTP/1.1 503 ").endsWith("not serving\n");
    assertThat(http("HEAD /health HTTP/1.1\r\n\r\n"))
        .startsWith("HTTP/1.1 503 ")
        .endsWith("\r\n\r\n");
    assertThat(http("GET /other HTTP/1.1\r\n\r\n")).startsWith("HTTP/1.1 404 ");
    assertThat(http("HUGO / HTTP/1.1\r\n\r\n")).startsWith("HTTP/1.1 405 ");
    assertThat(http("GET /" + "a".repeat(10_000))).startsWith("HTTP/1.1 431 ");
  }
}
