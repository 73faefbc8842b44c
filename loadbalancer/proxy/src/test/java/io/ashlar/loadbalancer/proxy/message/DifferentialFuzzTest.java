package io.ashlar.loadbalancer.proxy.message;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.Fuzzing;
import io.ashlar.loadbalancer.proxy.log.Json;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.random.SeedRange;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.LastHttpContent;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Mutates requests. Each one that our parser accepts must mean the same to Netty's. */
public class DifferentialFuzzTest {
  private static final List<String> REQUESTS =
      List.of(
          "GET /a?b HTTP/1.1\r\nHost: a\r\nX: y\r\n\r\n",
          "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\nhi",
          "PUT / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n2;a=b\r\nhi\r\n0\r\nX: y\r\n\r\n");
  private static final List<String> PIECES =
      List.of(
          "",
          "\r",
          "\n",
          "\r\n",
          " ",
          "\t",
          ":",
          ",",
          ";",
          "0",
          "1",
          "a",
          "+",
          "\0",
          "\u000b",
          "Content-Length: 1\r\n",
          "Transfer-Encoding: chunked\r\n");

  @Test
  void acceptedRequestsMeanTheSameToNetty() {
    long seed = SeedRange.selectOne(50);
    Random random = new Random(seed);
    int accepted = 0;
    for (int round = Tier.select(3_000, 30_000, 1_000_000); round > 0; round--) {
      StringBuilder text = new StringBuilder(REQUESTS.get(random.nextInt(REQUESTS.size())));
      for (int edits = random.nextInt(3); edits >= 0; edits--) {
        int at = random.nextInt(text.length());
        text.replace(at, at + random.nextInt(2), PIECES.get(random.nextInt(PIECES.size())));
      }
      byte[] bytes = text.toString().getBytes(ISO_8859_1);
      ByteBuf input = Unpooled.wrappedBuffer(bytes);
      String ours = ours(input);
      if (ours != null) {
        accepted++;
        assertThat(netty(Arrays.copyOf(bytes, input.readerIndex())))
            .as("seed %d: %s", seed, Json.quoted(text.toString()))
            .isEqualTo(ours);
      }
    }
    assertThat(accepted).isGreaterThan(300);
  }

  @Test
  @Tag("soak")
  void jazzerFindsNothing() throws IOException, InterruptedException {
    Fuzzing.withJazzer(
        getClass(), REQUESTS.stream().map(request -> request.getBytes(ISO_8859_1)).toList());
  }

  @Test
  void nonAsciiQueryMeansTheSameToNetty() {
    fuzzerTestOneInput("GET /a?\u00ff HTTP/1.1\r\nHost: a\r\n\r\n".getBytes(ISO_8859_1));
  }

  /** Netty may be stricter, but a request that both parsers accept must mean the same to both. */
  public static void fuzzerTestOneInput(byte[] bytes) {
    ByteBuf input = Unpooled.wrappedBuffer(bytes);
    String ours = ours(input);
    if (ours != null) {
      String theirs = netty(Arrays.copyOf(bytes, input.readerIndex()));
      // Our parser reduces an absolute target to its path.
      if (!theirs.contains("failure(") && !theirs.split(" ", -1)[1].contains("://")) {
        assertThat(theirs).isEqualTo(ours);
      }
    }
  }

  /** Returns null for a rejected or incomplete request. */
  private static String ours(ByteBuf input) {
    try {
      int length = new HeadScanner(false).scan(input);
      if (length < 0) {
        return null;
      }
      byte[] head = new byte[length];
      input.readBytes(head);
      RequestHead request = HeadParser.request(head);
      StringBuilder text =
          new StringBuilder(
              request.method() + " " + request.target() + " " + request.headers().size() + " ");
      BodyDecoder body = BodyDecoder.ofRequest(request.body());
      for (int part = body.next(input); part > 0; part = body.next(input)) {
        text.append(input.readCharSequence(part, ISO_8859_1));
      }
      return body.isDone() ? text + " end" : null;
    } catch (MalformedMessageException e) {
      return null;
    }
  }

  private static String netty(byte[] bytes) {
    EmbeddedChannel channel = new EmbeddedChannel(new HttpRequestDecoder());
    channel.writeInbound(Unpooled.wrappedBuffer(bytes));
    StringBuilder text = new StringBuilder();
    for (HttpObject part = channel.readInbound(); part != null; part = channel.readInbound()) {
      text.append(part.decoderResult().isFailure() ? part.decoderResult() : "");
      if (part instanceof HttpRequest request) {
        text.append(
            request.method()
                + " "
                + percentEncoded(request.uri())
                + " "
                + request.headers().size()
                + " ");
      }
      if (part instanceof HttpContent content) {
        text.append(content.content().toString(ISO_8859_1))
            .append(part instanceof LastHttpContent ? " end" : "");
        content.release();
      }
    }
    channel.finishAndReleaseAll();
    return text.toString();
  }

  /** Our parser encodes the bytes above 127 in a query, because many servers reject them. */
  private static String percentEncoded(String target) {
    StringBuilder encoded = new StringBuilder();
    target
        .chars()
        .forEach(c -> encoded.append(c < 128 ? Character.toString(c) : "%%%X".formatted(c)));
    return encoded.toString();
  }
}
