package io.ashlar.messaging.format;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.messaging.Envelope;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import org.apache.kafka.common.utils.Utils;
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

  @Test
  void keysGoToThePartitionsOfKafkasDefaultPartitioner() {
    for (int i = 0; i < 2_000; i++) {
      String key = "ü".repeat(i % 3) + Integer.toString(i * i, 36);
      assertThat(Partitioner.partition(key, 12))
          .isEqualTo(Utils.toPositive(Utils.murmur2(key.getBytes(UTF_8))) % 12);
    }
  }
}
