package io.ashlar.storage.lsm.compression;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.testkit.Tier;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.util.Arrays;
import net.jpountz.lz4.LZ4Factory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What our encoder packs, read by lz4-java and by our own decoder. */
@Tag("long")
class Lz4EncoderTest {
  private static final LZ4Factory REFERENCE = LZ4Factory.safeInstance();
  private static final int CASES = Tier.select(600, 3_000, 100_000);

  /** Bytes around the target that must not change. */
  private static final int MARGIN = 9;

  private final Lz4Encoder encoder = new Lz4Encoder();

  @Test
  void compressesRepetitiveData() {
    byte[] source = "to be or not to be, ".repeat(50).getBytes(UTF_8);

    byte[] packed = pack(source, 0, source.length);

    assertThat(packed).hasSizeLessThan(50);
    assertThat(unpack(packed, source.length)).isEqualTo(source);
  }

  @Tag("generated")
  @Seeds(10)
  void isReadByEveryDecoder(SeededRandom random) {
    for (int i = 0; i < CASES / 10; i++) {
      byte[] text = Lz4Texts.next(random);
      int offset = random.nextInt(Math.min(20, text.length));
      int length = text.length - offset - random.nextInt(Math.min(20, text.length - offset));

      byte[] packed = pack(text, offset, length);

      byte[] source = Arrays.copyOfRange(text, offset, offset + length);
      assertThat(unpack(packed, length)).isEqualTo(source);
      assertThat(REFERENCE.safeDecompressor().decompress(packed, length)).isEqualTo(source);
    }
  }

  @Tag("generated")
  @Seeds(10)
  void compressedSizeIsWithinTenPercentOfTheReference(SeededRandom random) {
    int own = 0;
    int reference = 0;
    for (int i = 0; i < 100; i++) {
      byte[] text = Lz4Texts.next(random);
      own += pack(text, 0, text.length).length;
      reference += REFERENCE.fastCompressor().compress(text).length;
    }

    assertThat(own).isLessThan(reference + reference / 10);
  }

  /** A distance has two bytes. */
  @Test
  void ignoresMatchesBeyondTheMaximumDistance() {
    byte[] phrase = "the quick brown fox jumps over the lazy dog".getBytes(UTF_8);
    byte[] source = Arrays.copyOf(phrase, 70_000 + phrase.length);
    System.arraycopy(phrase, 0, source, 70_000, phrase.length);

    assertThat(unpack(pack(source, 0, source.length), source.length)).isEqualTo(source);
  }

  /** Places are numbered again after 2 GiB. Fails without the clearing of the table there. */
  @Test
  void neverMatchesDataFromAnEarlierBlock() {
    byte[] large = "abcdefgh".repeat(1 << 17).getBytes(UTF_8);
    byte[] target = new byte[Lz4Encoder.maxEncodedLength(large.length)];
    byte[] small = "abcdefghijklmnopqrstuvwxyz, abcdefghijklmnopqrstuvwxyz".getBytes(UTF_8);
    for (int packedBytes = 0; packedBytes >= 0; packedBytes += large.length) {
      encoder.encode(large, 0, large.length, target, 0);
    }

    for (int i = 0; i < 3; i++) {
      assertThat(unpack(pack(small, 0, small.length), small.length)).isEqualTo(small);
    }
  }

  private byte[] pack(byte[] source, int offset, int length) {
    int room = Lz4Encoder.maxEncodedLength(length);
    byte[] target = new byte[MARGIN + room + MARGIN];
    Arrays.fill(target, (byte) 0x55);
    int packed = encoder.encode(source, offset, length, target, MARGIN);
    assertThat(packed).isLessThanOrEqualTo(room);
    for (int i = 0; i < MARGIN; i++) {
      assertThat(target[i]).isEqualTo((byte) 0x55);
      assertThat(target[target.length - 1 - i]).isEqualTo((byte) 0x55);
    }
    return Arrays.copyOfRange(target, MARGIN, MARGIN + packed);
  }

  private static byte[] unpack(byte[] packed, int length) {
    byte[] target = new byte[length];
    Lz4Decoder.decode(packed, 0, packed.length, target, 0, length);
    return target;
  }
}
