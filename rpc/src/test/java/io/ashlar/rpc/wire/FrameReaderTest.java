package io.ashlar.rpc.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.network.bytes.ByteInput;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

/** Frames and prefaces, by the bytes of the specification. */
class FrameReaderTest {
  private final List<String> frames = new ArrayList<>();
  private final FrameReader reader = new FrameReader();
  private boolean reading = true;

  private final FrameReader.Sink sink =
      new FrameReader.Sink() {
        @Override
        public void onFrame(int type, int flags, int codec, int stream, ByteInput body) {
          byte[] bytes = new byte[body.remaining()];
          System.arraycopy(body.array(), body.position(), bytes, 0, bytes.length);
          frames.add(
              type
                  + ","
                  + codec
                  + ","
                  + stream
                  + ":"
                  + new String(bytes, StandardCharsets.US_ASCII));
        }

        @Override
        public boolean isReading() {
          return reading;
        }
      };

  private static byte[] hex(String text) {
    return HexFormat.of().parseHex(text.replace(" ", ""));
  }

  @Test
  void findsFramesWhereverTheBytesAreCut() throws ProtocolException {
    byte[] bytes =
        hex(
            "000002 01 00 01 00000005 6869"
                + "000000 05 00 00 00000006"
                + "000001 02 00 02 7FFFFFFF 21");
    for (int cut = 0; cut <= bytes.length; cut++) {
      frames.clear();
      ByteBuffer first = ByteBuffer.wrap(bytes, 0, cut);
      reader.read(first, sink);
      ByteBuffer rest = ByteBuffer.wrap(bytes, first.position(), bytes.length - first.position());
      reader.read(rest, sink);

      assertThat(frames).containsExactly("1,1,5:hi", "5,0,6:", "2,2,2147483647:!");
      assertThat(rest.hasRemaining()).isFalse();
    }
  }

  @Test
  void stopsWhenTheConnectionIsClosed() throws ProtocolException {
    reading = false;
    ByteBuffer bytes = ByteBuffer.wrap(hex("000000 05 00 00 00000006"));

    reader.read(bytes, sink);

    assertThat(frames).isEmpty();
    assertThat(bytes.remaining()).isEqualTo(10);
  }

  @Test
  void rejectsLongFramesAsSoonAsTheirHeaderIsThere() {
    assertThatThrownBy(() -> reader.read(ByteBuffer.wrap(hex("FFFFFF 01 00 01 00000005")), sink))
        .isInstanceOf(ProtocolException.class)
        .hasMessageContaining("16777215")
        .hasMessageContaining("131072");
  }

  @Test
  void rejectsUnknownFlags() {
    assertThatThrownBy(() -> reader.read(ByteBuffer.wrap(hex("000000 01 40 01 00000005")), sink))
        .isInstanceOf(ProtocolException.class)
        .hasMessageContaining("flags=64");
  }

  @Test
  void comparesChecksums() throws ProtocolException {
    CRC32C checksum = new CRC32C();
    checksum.update("123456789".getBytes(StandardCharsets.US_ASCII));
    assertThat(checksum.getValue()).isEqualTo(0xE3069283L);

    byte[] frame = hex("000006 01 02 01 00000005 6869 00000000");
    checksum.reset();
    checksum.update(frame, 0, 12);
    ByteBuffer.wrap(frame).putInt(12, (int) checksum.getValue());
    reader.read(ByteBuffer.wrap(frame), sink);
    assertThat(frames).containsExactly("1,1,5:hi");

    for (int bit = 8 * 5; bit < 8 * frame.length; bit++) {
      byte[] damaged = frame.clone();
      damaged[bit / 8] ^= (byte) (1 << bit % 8);
      assertThatThrownBy(() -> reader.read(ByteBuffer.wrap(damaged), sink))
          .isInstanceOf(ProtocolException.class);
    }
    assertThatThrownBy(
            () -> reader.read(ByteBuffer.wrap(hex("000002 01 02 01 00000005 6869")), sink))
        .isInstanceOf(ProtocolException.class);
  }

  @Test
  void prefaceIsReadOnceItIsComplete() throws ProtocolException {
    Preface own = Preface.of(5_000, 10);
    Preface other = Preface.of(4 << 20, 1_000);
    byte[] bytes = other.encode();

    for (int length = 0; length < bytes.length; length++) {
      assertThat(Preface.read(ByteBuffer.wrap(bytes, 0, length), own)).isNull();
    }
    ByteBuffer whole = ByteBuffer.wrap(bytes);
    assertThat(Preface.read(whole, own)).isEqualTo(other);
    assertThat(whole.hasRemaining()).isFalse();
    assertThat(bytes).startsWith('A', 'S', 'H', 'R', 1, 1, 0);
  }

  @Test
  void unknownSettingsAreSkipped() throws ProtocolException {
    ByteBuffer bytes = ByteBuffer.wrap(hex("41534852 09 01 0007 63 02 FFFF 02 01 05"));

    Preface read = Preface.read(bytes, Preface.of(77, 88));

    assertThat(read).isEqualTo(new Preface(9, 1, 77, 5, 16_384));
    assertThat(read.isCompatibleWith(Preface.of(1, 1))).isTrue();
    assertThat(new Preface(9, 2, 1, 1, 1).isCompatibleWith(Preface.of(1, 1))).isFalse();
  }

  @Test
  void otherProtocolsAndMalformedPrefacesAreRejected() {
    for (String bytes :
        List.of(
            "16", // TLS
            "41534853", // nearly
            "41534852 01 01 FFFF", // long settings
            "41534852 01 01 0003 01 05 01", // a value beyond the end
            "41534852 01 01 0003 01 01 00", // a limit of zero
            "41534852 01 01 0002 01 80")) { // a number without its end
      assertThatThrownBy(() -> Preface.read(ByteBuffer.wrap(hex(bytes)), Preface.of(1, 1)))
          .as(bytes)
          .isInstanceOf(ProtocolException.class);
    }
  }

  @Test
  void largeMessageIsReadIntoItsFinalArray() throws ProtocolException {
    FrameReader large = new FrameReader();
    List<LongMessage> messages = new ArrayList<>();
    FrameReader.Sink assembler =
        new FrameReader.Sink() {
          @Override
          public void onFrame(int type, int flags, int codec, int stream, ByteInput body)
              throws ProtocolException {
            if (type == FrameLayout.DATA) {
              messages.get(0).append(body);
            } else {
              messages.add(new LongMessage(large.keep(body), 1 << 20));
            }
          }

          @Override
          public LongMessage unfinished(int stream) {
            return messages.get(0);
          }

          @Override
          public boolean isReading() {
            return true;
          }
        };
    List<byte[]> targets = new ArrayList<>();

    for (String head :
        List.of("004004 01 09 01 00000001 00004000", "004000 04 00 01 00000001 00000000")) {
      large.read(ByteBuffer.wrap(hex(head)), assembler);
      ByteBuffer target = large.target();
      targets.add(target.position(target.limit()).array());
      large.read(ByteBuffer.allocate(0), assembler);
    }

    ByteInput content = messages.get(0).content();
    assertThat(content.remaining()).isEqualTo(0x8000);
    assertThat(targets).allMatch(array -> array == content.array());
  }

  @Test
  void announcedMessageSizeAloneDoesNotReserveMemory() throws ProtocolException {
    FrameReader large = new FrameReader();

    large.read(ByteBuffer.wrap(hex("004000 01 09 01 00000001 7FFFFFFF")), sink);

    assertThat(large.target().capacity()).isEqualTo(0x4000);
  }
}
