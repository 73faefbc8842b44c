package io.ashlar.rpc;

import static io.ashlar.rpc.Resources.patient;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import io.ashlar.rpc.Resources.Task;
import io.ashlar.rpc.wire.MetadataFormat;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Texts that travel with a call. */
class MetadataTest {
  @RegisterExtension final Resources resources = new Resources();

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

  /** Fails if a name that has been cut within an emoji arrives with a question mark. */
  @Test
  void halfOfASurrogatePairIsRejected() {
    String emoji = Character.toString(0x1F600);

    assertThat(Metadata.empty().with("name", emoji).get("name")).isEqualTo(emoji);
    assertThatThrownBy(() -> Metadata.empty().with("name", emoji.substring(0, 1)))
        .hasMessageContaining("surrogate");
  }

  @Test
  @Tag("long")
  @Timeout(60)
  void largeMetadataRequiresAHigherServerLimit() {
    Metadata token = Metadata.empty().with("token", "x".repeat(20_000));
    Task strict = resources.connect(resources.serve(() -> "ok"), patient()).service(Task.class);
    Task generous =
        resources
            .connect(
                resources.serve(
                    RpcServer.builder().maxMetadataBytes(30_000).service(Task.class, () -> "ok")),
                patient())
            .service(Task.class);

    assertThatThrownBy(() -> token.call(strict::run))
        .hasMessageContaining("maxMetadataBytes of the server is 8192");
    assertThat(strict.run()).isEqualTo(token.call(generous::run));
    assertThatThrownBy(() -> RpcServer.builder().maxMetadataBytes(0))
        .hasMessageContaining("maxMetadataBytes=0");
    assertThatThrownBy(() -> RpcServer.builder().maxMetadataBytes(1 << 16))
        .hasMessageContaining("30720");
  }
}
