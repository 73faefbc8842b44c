package io.ashlar.examples.microblog.platform;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.examples.launcher.Settings;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertificatesTest {
  private static final String YAML = "certificates: $CERTIFICATES, tls: $TLS";

  @Test
  void proxyUsesTlsOnBothSidesOnlyIfADirectoryIsSet() {
    assertThat(new Certificates(Settings.none()).fillIn(YAML))
        .isEqualTo("certificates: none, tls: false");
    assertThat(new Certificates(Settings.none().with("TLS_DIRECTORY", "/tls")).fillIn(YAML))
        .contains("key: '/tls/tls.key'", "ca: '/tls/ca.crt'");
  }

  @Test
  void missingFilesFailTheStartInsteadOfDisablingTls(@TempDir Path empty) {
    Certificates certificates = new Certificates(Settings.none().with("TLS_DIRECTORY", empty));

    assertThatThrownBy(() -> certificates.transport("rpc")).hasMessageContaining("tls.crt");
  }
}
