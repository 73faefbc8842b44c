package io.ashlar.loadbalancer.proxy.message;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Names are recognised in all spellings that a server might accept. */
class HeaderNameTest {

  @ParameterizedTest
  @CsvSource({
    "Connection, CONNECTION",
    "connection, CONNECTION",
    "TRANSFER-ENCODING, TRANSFER_ENCODING",
    "x-forwarded-proto, X_FORWARDED_PROTO",
    "te, TE",
    "Proxy-Authorization, PROXY_AUTHORIZATION",
    "Content_Length, SIMILAR",
    "x-forwarded_for, SIMILAR",
    "Keep_Alive, SIMILAR",
    "X.Real.IP, SIMILAR",
    "X~Forwarded~User, X_FORWARDED_OTHER",
    "Content_Type, OTHER",
    "Content-Lengths, OTHER",
    "Hosts, OTHER",
    "Hose, OTHER",
    "X-Forwarded-For-The-Last-Time, X_FORWARDED_OTHER",
  })
  void findsTheConstantForAName(String text, HeaderName expected) {
    byte[] line = ("\n" + text + ":").getBytes(ISO_8859_1);

    assertThat(HeaderName.of(line, 1, line.length - 1)).isEqualTo(expected);
  }
}
