package io.ashlar.loadbalancer.proxy.route;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.loadbalancer.proxy.message.HeadParser;
import io.ashlar.loadbalancer.proxy.message.Headers;
import io.ashlar.loadbalancer.proxy.message.MalformedMessageException;
import io.ashlar.loadbalancer.proxy.message.Sender;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TrustedProxiesTest {
  private static final TrustedProxies PROXIES =
      new TrustedProxies(
          List.of(AddressRange.parse("10.1.0.0/15"), AddressRange.parse("2001:db8::7")));

  private static Sender sender(String peer, String fields) throws MalformedMessageException {
    String head = "GET / HTTP/1.1\r\nHost: a\r\n" + fields + "\r\n";
    Headers headers = HeadParser.request(head.getBytes(ISO_8859_1)).headers();
    return PROXIES.sender(headers, Sender.of(peer, false));
  }

  /** The client can send any addresses, but the trusted proxies append theirs. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "203.0.113.7 | 203.0.113.7",
        "198.51.100.1, 203.0.113.7 | 203.0.113.7",
        "198.51.100.1, 203.0.113.7, 10.1.2.3 | 203.0.113.7",
        "203.0.113.7:5678 | 203.0.113.7",
        "[2001:db8::8]:5678, 2001:db8::7 | 2001:db8:0:0:0:0:0:8",
        "10.1.2.3 | 10.1.2.3",
        "unknown, 10.1.2.3 | 10.1.2.3",
        "unknown | 10.0.0.1",
        "203.0.113.7, | 10.0.0.1",
      })
  void findsTheClientBehindTheProxies(String forwardedFor, String client)
      throws MalformedMessageException {
    assertThat(sender("10.0.0.1", "X-Forwarded-For: " + forwardedFor + "\r\n").client())
        .isEqualTo(client);
  }

  @Test
  void ignoresMissingAndInvalidHeaders() throws MalformedMessageException {
    Sender unchanged = new Sender("10.0.0.1", "10.0.0.1", "http", null, true);

    assertThat(sender("10.0.0.1", "")).isEqualTo(unchanged);
    assertThat(sender("10.0.0.1", "X-Forwarded-Proto: a b\r\nX-Forwarded-Host: \"\r\n"))
        .isEqualTo(unchanged);
  }

  /** The limits of the ranges. */
  @ParameterizedTest
  @CsvSource({
    "10.0.0.0, true",
    "10.1.255.255, true",
    "10.2.0.0, false",
    "9.255.255.255, false",
    "2001:db8::7, true",
    "2001:db8::6, false",
    "unknown, false",
  })
  void trustsOnlyTheListedAddresses(String peer, boolean isTrusted)
      throws MalformedMessageException {
    assertThat(sender(peer, "X-Forwarded-Proto: https\r\n").scheme())
        .isEqualTo(isTrusted ? "https" : "http");
  }
}
