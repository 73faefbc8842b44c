package io.ashlar.storage.lsm.compression;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.ashlar.storage.log.CorruptionException;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.util.Arrays;
import net.jpountz.lz4.LZ4Exception;
import net.jpountz.lz4.LZ4Factory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Our decoder against that of lz4-java. */
class Lz4DecoderTest {
  private static final LZ4Factory REFERENCE = LZ4Factory.safeInstance();
  private static final int CASES = Tier.select(400, 2_000, 100_000);

  /** Bytes around the target that must not change. */
  private static final int MARGIN = 9;

  @Tag("generated")
  @Seeds(10)
  void decompressesTheOutputOfEveryCompressor(SeededRandom random) {
    for (int i = 0; i < CASES / 10; i++) {
      byte[] source = Lz4Texts.next(random);
      byte[] packed =
          (random.nextBoolean() ? REFERENCE.fastCompressor() : REFERENCE.highCompressor())
              .compress(source);

      assertThat(unpack(packed, source.length)).isEqualTo(source);
    }
  }

  /**
   * What the reference rejects is rejected. The reverse does not hold: it lets a match point at
   * itself (distance 0), which the format forbids.
   */
  @Tag("generated")
  @Seeds(10)
  void corruptInputIsRejectedOrDecodedLikeTheReference(SeededRandom random) {
    for (int i = 0; i < CASES; i++) {
      byte[] source = Lz4Texts.next(random);
      byte[] packed = REFERENCE.fastCompressor().compress(source);
      for (int flips = 1 + random.nextInt(3); flips > 0; flips--) {
        packed[random.nextInt(packed.length)] = (byte) random.nextInt(256);
      }

      byte[] unpacked = unpack(packed, source.length);
      if (unpacked != null) {
        assertThat(unpacked).isEqualTo(reference(packed, source.length));
      }
    }
  }

  @Test
  void rejectsEmptyInput() {
    assertThatExceptionOfType(CorruptionException.class)
        .isThrownBy(() -> Lz4Decoder.decode(new byte[0], 0, 0, new byte[4], 0, 4));
  }

  private static byte @Nullable [] unpack(byte[] packed, int length) {
    byte[] target = new byte[MARGIN + length + MARGIN];
    Arrays.fill(target, (byte) 0x55);
    try {
      Lz4Decoder.decode(packed, 0, packed.length, target, MARGIN, length);
    } catch (CorruptionException e) {
      return null;
    }
    for (int i = 0; i < MARGIN; i++) {
      assertThat(target[i]).isEqualTo((byte) 0x55);
      assertThat(target[target.length - 1 - i]).isEqualTo((byte) 0x55);
    }
    return Arrays.copyOfRange(target, MARGIN, MARGIN + length);
  }

  private static byte @Nullable [] reference(byte[] packed, int length) {
    byte[] target = new byte[length];
    try {
      int unpacked =
          REFERENCE.safeDecompressor().decompress(packed, 0, packed.length, target, 0, length);
      return unpacked == length ? target : null;
    } catch (LZ4Exception e) {
      return null;
    }
  }
}
