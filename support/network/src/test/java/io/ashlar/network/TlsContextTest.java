package io.ashlar.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TlsContextTest {
  @Test
  void namesTheHostsOfItsCertificate(@TempDir Path folder) throws Exception {
    assertThat(TlsContext.of(new Certificates(folder).tls("a")).hostNames())
        .containsExactly("localhost");
    assertThat(TlsContext.of(Tls.ofDefaults()).hostNames()).isEmpty();
  }

  @Test
  void tellsWhenItsCertificateExpires(@TempDir Path folder) throws Exception {
    Tls tls = new Certificates(folder).tls("a");
    TlsContext context = TlsContext.of(tls);

    assertThat(context.expiry().orElseThrow()).isInTheFuture();
    assertThat(context.options()).isSameAs(tls);
    assertThat(TlsContext.of(Tls.ofDefaults()).expiry()).isEmpty();
  }
}
