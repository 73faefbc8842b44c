package io.ashlar.kv.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ashlar.kv.topology.BucketDefinition;
import io.ashlar.kv.topology.Request;
import io.ashlar.kv.version.Cell;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.CodecException;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The bytes between nodes. */
class FormatsTest {
  @Test
  void messageHasTheDocumentedBytes() {
    byte[] bytes =
        Fields.encode(out -> Message.write(out, MessageType.PROBE, 5, KeyLayout.prefix(4, 2), 100));

    assertThat(HexFormat.of().formatHex(bytes)).isEqualTo("0305070000000400026400");
  }

  @Test
  void otherVersionsAndOtherClustersAreRejectedByName() {
    Handshake own = new Handshake(1, true, "");
    byte[] newer = own.encode();
    newer[0]++;

    assertThatThrownBy(() -> Handshake.decode(newer))
        .hasMessageContaining("format version 8, this release reads 7");
    assertThat(own.conflict("a", Handshake.decode(own.encode()), "b")).isNull();
    assertThat(own.conflict("a", new Handshake(2, true, ""), "b"))
        .contains("another or an earlier cluster");
    assertThat(own.conflict("a", new Handshake(0, false, ""), "b"))
        .contains("a has a directory and b has none");
  }

  @Test
  void pageKeepsCellsTagsAndAbsences() {
    byte[] key = KeyLayout.of(1, 4, new byte[] {9});
    Cell cell = Cell.value(new byte[] {1, 2}, 77).stamp(1L << 50, -3, 2);
    Entries page = new Entries();
    page.add(key, cell);
    page.addTag(key, Cell.tombstone().stamp(4, -3, 0));
    page.add(key, null);

    List<Entries.Entry> read = Entries.read(Fields.input(Fields.encode(page::writeTo)), 1, 4);

    assertThat(read).allSatisfy(entry -> assertThat(entry.key()).isEqualTo(key));
    assertThat(read.get(0).cell().toByteArray()).isEqualTo(cell.toByteArray());
    assertThat(read.get(1).cell().counter()).isEqualTo(4);
    assertThat(read.get(1).isWhole()).isFalse();
    assertThat(read.get(2).cell()).isNull();
  }

  @Seeds(3)
  @Tag("generated")
  @Tag("long")
  void arbitraryBytesAreDecodedOrRejected(SeededRandom random) {
    List<Consumer<ByteInput>> readers =
        List.of(
            new Message()::read,
            Heartbeat::read,
            Request::read,
            BucketDefinition::read,
            in -> Entries.read(in, 1, 4));
    for (int i = 0; i < 5_000; i++) {
      byte[] bytes = new byte[random.nextInt(40)];
      IntStream.range(0, bytes.length).forEach(at -> bytes[at] = (byte) random.nextInt(-2, 6));

      Throwable failure =
          catchThrowable(
              () -> readers.get(random.nextInt(readers.size())).accept(Fields.input(bytes)));

      if (failure != null) {
        assertThat(failure).isInstanceOfAny(CodecException.class, IllegalArgumentException.class);
      }
    }
  }
}
