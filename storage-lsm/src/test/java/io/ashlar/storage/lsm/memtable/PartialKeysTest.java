package io.ashlar.storage.lsm.memtable;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.lsm.spi.KeyComparator;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.util.Arrays;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class PartialKeysTest {
  private static final KeyComparator ORDER = KeyComparator.bytewise();

  @Test
  void areTheEightBytesBehindTheExpectedPrefix() {
    PartialKeys partialKeys = new PartialKeys(ORDER, "user:".getBytes(US_ASCII));

    assertThat(of(partialKeys, "user:00001234")).isEqualTo(of(partialKeys, "user:00001234x"));
    assertThat(of(partialKeys, "user:00001234")).isNotEqualTo(of(partialKeys, "user:00001235"));
    assertThat(of(partialKeys, "use")).isZero();
    assertThat(of(partialKeys, "zebra")).isEqualTo(-1);
  }

  @Tag("generated")
  @Seeds(3)
  void neverContradictTheOrderOfKeys(SeededRandom random) {
    for (int i = 0; i < 2_000; i++) {
      PartialKeys partialKeys = new PartialKeys(ORDER, bytes(random, 4));
      byte[] a = bytes(random, 14);
      byte[] b = bytes(random, 14);

      int compared =
          Long.compareUnsigned(partialKeys.of(a, 0, a.length), partialKeys.of(b, 0, b.length));

      assertThat(compared).isIn(0, Integer.signum(Arrays.compareUnsigned(a, b)));
    }
  }

  @Test
  void predictsThePrefixFromThePreviousMemTable() {
    MemTableAllocator allocator = new MemTableAllocator(new ChunkPool(0));
    MemTable first = new MemTable(ORDER, allocator);
    for (int i = 0; i < 1_000; i++) {
      Texts.put(first, String.format("user:%09d", i), i, "");
    }
    Texts.put(first, "an outlier", 1_000, "");

    first.retire();

    assertThat(new String(allocator.expectedPrefix(), US_ASCII)).isEqualTo("user:00000");
  }

  private static long of(PartialKeys partialKeys, String key) {
    return partialKeys.of(key.getBytes(US_ASCII), 0, key.length());
  }

  /** Returns up to {@code maximumLength} random bytes, each either 0x7F or 0x80. */
  private static byte[] bytes(SeededRandom random, int maximumLength) {
    byte[] bytes = new byte[random.nextInt(maximumLength + 1)];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) (random.nextBoolean() ? 0x7F : 0x80);
    }
    return bytes;
  }
}
