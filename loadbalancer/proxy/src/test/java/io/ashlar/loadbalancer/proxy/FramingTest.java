package io.ashlar.loadbalancer.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.NettyLeaks;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Sends the requests of {@code framing-cases.txt} to a running proxy. */
@ExtendWith(NettyLeaks.class)
class FramingTest {
  private static Origin origin;
  private static ReverseProxy proxy;
  private static Certificates ca;
  @TempDir static Path folder;

  /** A line of that file. */
  record Case(String name, String request, String response) {}

  @BeforeAll
  static void start() throws Exception {
    origin = Origin.of("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok");
    ca = new Certificates(folder);
    proxy =
        Proxies.start(
            "listen: ['127.0.0.1:0', {address: '127.0.0.1:0', certificates: %s}]\nclusters: {a: {endpoints: '%s'}}\nroutes: [{cluster: a}]",
            ca.issue("a", "a", "a"), origin);
  }

  @AfterAll
  static void stop() throws IOException {
    proxy.close();
    origin.close();
  }

  static List<Case> cases() throws IOException {
    List<Case> cases =
        Files.readAllLines(Path.of("src/test/resources/framing-cases.txt")).stream()
            .filter(line -> !line.startsWith("#"))
            .map(line -> line.split(" \\| "))
            .map(cells -> new Case(cells[0], bytes(cells[1]), cells[2]))
            .toList();
    assertThat(cases).hasSizeGreaterThan(40);
    return cases;
  }

  private static String bytes(String code) {
    return code.replace("\\r", "\r").replace("\\n", "\n").replace("\\t", "\t").replace("\\0", "\0");
  }

  @ParameterizedTest
  @MethodSource("cases")
  void respondsExactly(Case tested) throws IOException {
    check(tested, new Client(proxy.address()));
  }

  @ParameterizedTest
  @MethodSource("cases")
  @Tag("long")
  void respondsTheSameThroughTls(Case tested) throws Exception {
    check(tested, new Client(ca.connect(proxy.addresses().get(1), "a", "http/1.1")));
  }

  /** All rejected cases except those about the version, which HTTP/2 cannot express. */
  static Stream<Case> http2Cases() throws IOException {
    return cases().stream()
        .filter(tested -> !tested.response().equals("200") && !tested.name().contains("version"));
  }

  /** The lines of the head become fields, with their flaws. The body has the declared 5 bytes. */
  @ParameterizedTest
  @MethodSource("http2Cases")
  @Tag("long")
  void rejectsTheSameThroughHttp2(Case tested) throws Exception {
    int before = origin.requests.size();
    String[] lines = tested.request().split("\r\n\r\n", -1)[0].split("\r\n", -1);
    String[] start = lines[0].replaceFirst(" HTTP/1\\.\\d$", "").split(" ", 2);
    String[] fields =
        Stream.of(lines)
            .skip(1)
            .flatMap(line ->
                line.contains(":")
                    ? Stream.of(
                        line.substring(0, line.indexOf(':')).toLowerCase(Locale.ROOT),
                        line.substring(line.indexOf(':') + 1).replaceFirst("^ ", ""))
                    : Stream.of(line, ""))
            .toArray(String[]::new);
    try (Http2Client client = new Http2Client(ca.connect(proxy.addresses().get(1), "a", "h2"))) {
      client.request(
          start[0],
          start.length > 1 ? start[1] : "/",
          start[0].equals("POST") ? "hello" : null,
          fields);

      assertThat(client.response()).matches("(?s)RST 1|:status: (400|501).*");
      assertThat(origin.requests).hasSize(before);
    }
  }

  private static void check(Case tested, Client client) throws IOException {
    int before = origin.requests.size();
    try (client) {
      client.send(tested.request());

      if (tested.response().equals("200")) {
        assertThat(client.response()).isEqualTo("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok");
        assertThat(origin.requests).hasSize(before + 1);
      } else {
        int status = Integer.parseInt(tested.response().substring(0, 3));
        String text = tested.response() + "\n";
        assertThat(client.rest())
            .isEqualTo(
                "HTTP/1.1 %d %s\r\nContent-Type: text/plain\r\nContent-Length: %d\r\n"
                        .formatted(
                            status,
                            HttpResponseStatus.valueOf(status).reasonPhrase(),
                            text.length())
                    + "Connection: close\r\n\r\n"
                    + text);
        assertThat(origin.requests).as("complete requests at the server").hasSize(before);
      }
    }
  }

  /** The same bytes one by one. Fails if a scan starts too late or forgets a line. */
  @Test
  void resultDoesNotDependOnPacketBoundaries() throws IOException {
    String request =
        "\r\nPOST / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nhi\r\n0\r\nX: y\r\n\r\n";
    try (Client client = new Client(proxy.address())) {
      client.socket.setTcpNoDelay(true);
      for (char c : request.toCharArray()) {
        client.send(String.valueOf(c));
      }
      assertThat(client.response()).startsWith("HTTP/1.1 200 OK");
    }
  }

  @Test
  void limitsTheSizeOfAHead() throws IOException {
    String start = "GET / HTTP/1.1\r\nHost: a\r\n";
    assertThat(response("GET /" + "a".repeat(9_000) + " HTTP/1.1\r\nHost: a\r\n\r\n"))
        .startsWith("HTTP/1.1 414 Request-URI Too Long");
    assertThat(response(start + "X: y\r\n".repeat(101) + "\r\n"))
        .startsWith("HTTP/1.1 431 Request Header Fields Too Large");
    assertThat(response(start + "X: " + "y".repeat(40_000))).startsWith("HTTP/1.1 431 ");
  }

  private static String response(String request) throws IOException {
    try (Client client = new Client(proxy.address())) {
      return client.send(request).rest();
    }
  }
}
