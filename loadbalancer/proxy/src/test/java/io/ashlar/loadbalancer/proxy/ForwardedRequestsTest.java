package io.ashlar.loadbalancer.proxy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.NettyLeaks;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.random.SeedRange;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Sends combinations of protocol, method, framing, upgrade and {@code Expect} in a random order,
 * and checks what the server receives. Each body is itself a request, as in a smuggling attack.
 *
 * <p>Some servers, such as uvicorn, stop parsing at a head that proposes an upgrade, even if they
 * decline it. They once read such a body as the next request on a pooled connection.
 */
@Tag("generated")
@ExtendWith(NettyLeaks.class)
class ForwardedRequestsTest {
  private static final String HIDDEN = "GET /admin HTTP/1.1\r\nHost: a\r\n\r\n";
  private static final List<String> METHODS =
      List.of("GET", "HEAD", "OPTIONS", "DELETE", "TRACE", "POST", "PUT");

  private enum Protocol {
    HTTP_1_0,
    HTTP_1_1,
    HTTP_2
  }

  /** In HTTP/2, a chunked body is one without a declared length. */
  private enum Framing {
    NONE(""),
    ZERO_LENGTH(""),
    LENGTH(HIDDEN),
    NO_CHUNKS(""),
    CHUNKS(HIDDEN);

    final String content;

    Framing(String content) {
      this.content = content;
    }

    boolean isChunked() {
      return this == NO_CHUNKS || this == CHUNKS;
    }

    boolean hasLength() {
      return this == ZERO_LENGTH || this == LENGTH;
    }

    /** Returns whether any bytes follow the head. The last chunk counts. */
    boolean hasBytes() {
      return this == LENGTH || isChunked();
    }
  }

  private enum Upgrade {
    NONE(),
    WEBSOCKET("Connection: Upgrade", "Upgrade: websocket"),
    UNKNOWN_PROTOCOL("Connection: keep-alive, upgrade", "Upgrade: x"),
    CLEARTEXT_HTTP_2("Connection: Upgrade", "Upgrade: h2c"),
    WITHOUT_CONNECTION_FIELD("Upgrade: websocket");

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
    final List<String> fields;

    Upgrade(String... fields) {
      this.fields = List.of(fields);
    }
  }

  private record Request(
      Protocol protocol, String method, Framing framing, Upgrade upgrade, boolean expectsContinue) {

    /** HTTP/1.0 has no chunks, and HTTP/2 forbids the fields of an upgrade. */
    boolean isMalformed() {
      return (protocol == Protocol.HTTP_1_0 && framing.isChunked())
          || (protocol == Protocol.HTTP_2 && upgrade != Upgrade.NONE);
    }

    boolean mayProposeUpgrade() {
      return protocol == Protocol.HTTP_1_1
          && !framing.hasBytes()
          && (upgrade == Upgrade.WEBSOCKET || upgrade == Upgrade.UNKNOWN_PROTOCOL);
    }

    List<String> fields() {
      List<String> fields = new ArrayList<>(List.of("Host: a"));
      fields.addAll(upgrade.fields);
      if (expectsContinue) {
        fields.add("Expect: 100-continue");
      }
      if (framing.hasLength()) {
        fields.add("Content-Length: " + framing.content.length());
      }
      return fields;
    }
  }

  /** A request at the server, which has one thread for each connection. */
  private record Arrival(Thread connection, String head, String body) {
    boolean hasField(String name) {
      return head.toLowerCase(Locale.ROOT).contains("\r\n" + name + ":");
    }

    /** Returns the body without the framing of its chunks. */
    String content() {
      return hasField("transfer-encoding") ? joinChunks(body) : body;
    }
  }

  private final Queue<Arrival> arrivals = new ConcurrentLinkedQueue<>();
  private final Set<Thread> usedConnections = new HashSet<>();
  private final Set<Thread> connectionsWithAProposal = new HashSet<>();
  private int reuses;

  @Test
  void serverReceivesEachRequestOnceAndNeverAnUpgradeWithABody() throws Exception {
    long seed = SeedRange.selectOne(1);
    List<Request> requests = allCombinations();
    Collections.shuffle(requests, new Random(seed));
    int count = Tier.select(300, requests.size(), requests.size());

    try (Origin origin = new Origin(this::declineUpgrade);
        ReverseProxy proxy =
            Proxies.start("clusters: {a: {endpoints: '%s'}}\nroutes: [{cluster: a}]", origin)) {
      for (Request request : requests.subList(0, count)) {
        try {
          check(request, send(proxy, request));
        } catch (AssertionError e) {
          throw new AssertionError("seed " + seed + ", " + request + ": " + e.getMessage(), e);
        }
      }
    }

    assertThat(connectionsWithAProposal).as("forwarded proposals").isNotEmpty();
    assertThat(reuses).as("requests on pooled connections").isPositive();
  }

  private static List<Request> allCombinations() {
    List<Request> requests = new ArrayList<>();
    for (Protocol protocol : Protocol.values()) {
      for (String method : METHODS) {
        for (Framing framing : Framing.values()) {
          for (Upgrade upgrade : Upgrade.values()) {
            requests.add(new Request(protocol, method, framing, upgrade, false));
            requests.add(new Request(protocol, method, framing, upgrade, true));
          }
        }
      }
    }
    return requests;
  }

  private void check(Request request, String response) {
    if (request.isMalformed()) {
      assertThat(response)
          .startsWith(request.protocol() == Protocol.HTTP_2 ? "RST 1" : "HTTP/1.1 400");
      assertThat(arrivals).isEmpty();
      return;
    }
    assertThat(response).containsPattern("(HTTP/1.1|:status:) 200");
    assertThat(arrivals).hasSize(1);
    Arrival arrival = arrivals.remove();
    assertThat(arrival.head()).startsWith(request.method() + " /page HTTP/1.1\r\n");
    assertThat(arrival.content()).isEqualTo(request.framing().content);
    assertThat(arrival.hasField("content-length") && arrival.hasField("transfer-encoding"))
        .as("has two framings")
        .isFalse();
    assertThat(arrival.hasField("upgrade"))
        .as("proposes an upgrade")
        .isEqualTo(request.mayProposeUpgrade());
    assertThat(arrival.hasField("connection"))
        .as("has a Connection field")
        .isEqualTo(request.mayProposeUpgrade());
    assertThat(connectionsWithAProposal.contains(arrival.connection()))
        .as("follows a declined upgrade on its connection")
        .isFalse();

    if (request.mayProposeUpgrade()) {
      connectionsWithAProposal.add(arrival.connection());
    }
    if (!usedConnections.add(arrival.connection())) {
      reuses++;
    }
  }

  private boolean declineUpgrade(String request, OutputStream out) throws IOException {
    int bodyStart = request.indexOf("\r\n\r\n") + 4;
    Arrival arrival =
        new Arrival(
            Thread.currentThread(), request.substring(0, bodyStart), request.substring(bodyStart));
    arrivals.add(arrival);
    String interim = arrival.hasField("expect") ? "HTTP/1.1 100 Continue\r\n\r\n" : "";
    out.write((interim + Origin.response(200, "")).getBytes(ISO_8859_1));
    return true;
  }

  /** Sends the body without waiting for status 100, and returns the final response. */
  private static String send(ReverseProxy proxy, Request request) throws Exception {
    return request.protocol() == Protocol.HTTP_2
        ? sendHttp2(proxy, request)
        : sendHttp1(proxy, request);
  }

  private static String sendHttp1(ReverseProxy proxy, Request request) throws IOException {
    String version = request.protocol() == Protocol.HTTP_1_0 ? "HTTP/1.0" : "HTTP/1.1";
    List<String> fields = request.fields();
    String body = request.framing().content;
    if (request.framing().isChunked()) {
      fields.add("Transfer-Encoding: chunked");
      body = (body.isEmpty() ? "" : "%x\r\n%s\r\n".formatted(body.length(), body)) + "0\r\n\r\n";
    }
    try (Client client = new Client(proxy.address())) {
      client.send(
          "%s /page %s\r\n%s\r\n\r\n%s"
              .formatted(request.method(), version, String.join("\r\n", fields), body));
      String response = client.head();
      return response.startsWith("HTTP/1.1 100") ? client.head() : response;
    }
  }

  private static String sendHttp2(ReverseProxy proxy, Request request) throws Exception {
    String[] namesAndValues =
        String.join(": ", request.fields()).toLowerCase(Locale.ROOT).split(": ");
    String body = request.framing() == Framing.NONE ? null : request.framing().content;
    try (Http2Client client = new Http2Client(proxy.address())) {
      return client.request(request.method(), "/page", body, namesAndValues).response();
    }
  }

  private static String joinChunks(String chunks) {
    int start = chunks.indexOf("\r\n") + 2;
    int end = start + Integer.parseInt(chunks.substring(0, start).strip(), 16);
    return end == start ? "" : chunks.substring(start, end) + joinChunks(chunks.substring(end + 2));
  }
}
