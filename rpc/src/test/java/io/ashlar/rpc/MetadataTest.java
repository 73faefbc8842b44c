package io.ashlar.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import io.ashlar.rpc.wire.MetadataFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Texts that travel with a call. */
class MetadataTest {
  private static ByteInput written(Metadata metadata) {
    ByteOutput out = new ByteOutput(10);
    new MetadataFormat().write(metadata, out);
    return new ByteInput(out.array(), 0, out.size());
  }

  @Test
  void metadataRoundTripsAndRepeatedMetadataReusesTheInstance() {
    Metadata metadata =
        Metadata.empty().with("tenant", "acmé").with("trace-id", "1").with("tenant", "b");

    MetadataFormat format = new MetadataFormat();
    Metadata read = format.read(written(metadata));

    assertThat(read).isEqualTo(metadata).hasSameHashCodeAs(metadata).isNotEqualTo(Metadata.empty());
    assertThat(read.get("tenant")).isEqualTo("b");
    assertThat(read.get("none")).isNull();
    assertThat(read.asMap()).containsOnlyKeys("tenant", "trace-id");
    assertThat(format.read(written(metadata))).isSameAs(read);
    assertThat(read).hasToString("Metadata[tenant, trace-id]");
  }

  @Test
  void rejectsKeysAndValuesThatOtherProtocolsCouldNotCarry() {
    for (String key : List.of("", "A", "a b", "é")) {
      assertThatThrownBy(() -> Metadata.empty().with(key, "x"))
          .isInstanceOf(IllegalArgumentException.class);
    }
    assertThatThrownBy(() -> Metadata.empty().with("a", "x\r\ny")).hasMessageContaining("control");
    assertThatThrownBy(() -> Metadata.empty().with("a", "x".repeat(31_000)))
        .hasMessageContaining("30720");
  }

  @Test
  void lengthIsCheckedBeforeAnythingIsCopied() {
    ByteOutput out = new ByteOutput(10);
    out.writeVarint(1_000_000);
    out.writeByte(1);
    assertThatThrownBy(() -> new MetadataFormat().read(new ByteInput(out.array(), 0, out.size())))
        .isInstanceOf(CodecException.class)
        .hasMessageContaining("1000000");

    out.clear();
    out.writeVarint(2);
    out.writeByte(0);
    out.writeByte(0);
    assertThatThrownBy(() -> new MetadataFormat().read(new ByteInput(out.array(), 0, out.size())))
        .isInstanceOf(CodecException.class);
  }

  /** A name that was cut within an emoji arrived with a question mark. */
  @Test
  void halfOfASurrogatePairIsRejected() {
    String emoji = Character.toString(0x1F600);

    assertThat(Metadata.empty().with("name", emoji).get("name")).isEqualTo(emoji);
    assertThatThrownBy(() -> Metadata.empty().with("name", emoji.substring(0, 1)))
        .hasMessageContaining("surrogate");
  }
}
