package io.ashlar.messaging.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.messaging.Envelope;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The examples of docs/formats/messages.md. Stored data depends on them. */
class FormatTest {
  private static final byte[] GOLDEN =
      HexFormat.of().parseHex("01000000016b00000001000000016100000001620000000207ff");

  @Test
  void envelopeHasItsDocumentedBytes() {
    Envelope envelope = new Envelope("k", Map.of("a", "b"), new byte[] {7, -1});

    assertThat(EnvelopeFormat.encode(envelope)).isEqualTo(GOLDEN);
    assertThat(EnvelopeFormat.decode(GOLDEN)).isEqualTo(envelope);
  }

  @Test
  void truncatedCorruptAndNewerEnvelopesAreRejected() {
    for (int length = 0; length < GOLDEN.length; length++) {
      byte[] truncated = Arrays.copyOf(GOLDEN, length);
      assertThatThrownBy(() -> EnvelopeFormat.decode(truncated)).hasMessageContaining("corrupt");
    }
    assertThatThrownBy(() -> EnvelopeFormat.decode(new byte[] {1, -2, 0, 0, 0}))
        .hasMessageContaining("corrupt");
    assertThatThrownBy(() -> EnvelopeFormat.decode(new byte[] {2}))
        .hasMessageContaining("has version 2");
  }

  @Test
  void derivedIdNeverChanges() {
    // SHA-256 of "abc" begins with ba7816bf 8f01cfea 414140de 5dae2223.
    assertThat(MessageIds.derive("abc")).hasToString("ba7816bf-8f01-8fea-9050-5037976b8888");
  }
}
