package io.ashlar.benchmarks.harness.load.generator;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HttpResponseTest {

  @Test
  void parsesEveryPrefixOfAResponseAsIncomplete() {
    byte[] response = bytes("HTTP/1.1 404 No\r\nX: 1\r\ncOnTent-Length: 12\r\n\r\nHello, world");

    for (int end = 0; end < response.length; end++) {
      assertThat(HttpResponse.parse(response, end).state())
          .as("first %d bytes", end)
          .isEqualTo(HttpResponse.State.PART);
    }
    HttpResponse whole = HttpResponse.parse(response, response.length);
    assertThat(whole.isComplete()).isTrue();
    assertThat(whole.status()).isEqualTo(404);
    assertThat(whole.bodyStart()).isEqualTo(response.length - 12);
  }

  @Test
  void anEmptyBodyIsComplete() {
    byte[] response = bytes("HTTP/1.1 204 No\nContent-Length:0\n\n");

    assertThat(HttpResponse.parse(response, response.length).isComplete()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n",
        "HTTP/1.1 200 OK\r\nContent-Length: much\r\n\r\n",
        "HTTP/1.1 200 OK\r\nContent-Length: 9999999999\r\n\r\n",
        "HTTP/1.1 200 OK\r\nContent-Length: 1\r\n\r\n12",
        "\r\n",
        "SSH-2.0-OpenSSH_9\r\ncontent-length: 0\r\n\r\n"
      })
  void rejectsAResponseWithoutALength(String text) {
    byte[] response = bytes(text);

    assertThat(HttpResponse.parse(response, response.length).isMalformed()).isTrue();
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
