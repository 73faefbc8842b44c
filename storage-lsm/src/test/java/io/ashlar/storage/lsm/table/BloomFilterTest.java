package io.ashlar.storage.lsm.table;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.lsm.entry.KeyHash;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class BloomFilterTest {
  private static final int KEYS = 100_000;
  private static final int ABSENT = 1_000_000;

  @Test
  void falsePositiveRateIsAtMostOnePercentAtTenBitsPerKey() {
    assertThat(falsePositives(10, BloomFilterTest::number)).isLessThanOrEqualTo(0.0100);
    assertThat(falsePositives(10, i -> ("user:" + i).getBytes(UTF_8))).isLessThanOrEqualTo(0.0100);
  }

  @Test
  void moreBitsReduceFalsePositives() {
    double at6 = falsePositives(6, BloomFilterTest::number);
    double at10 = falsePositives(10, BloomFilterTest::number);
    double at16 = falsePositives(16, BloomFilterTest::number);

    assertThat(at6).isBetween(0.05, 0.07);
    assertThat(at16).isLessThan(at10 / 5);
  }

  private static double falsePositives(int bitsPerKey, IntFunction<byte[]> keys) {
    BloomFilter.Builder builder = new BloomFilter.Builder();
    for (int i = 0; i < KEYS; i++) {
      builder.add(hash(keys.apply(i)));
    }
    BloomFilter filter = builder.build(bitsPerKey);
    for (int i = 0; i < KEYS; i++) {
      assertThat(filter.mayContain(hash(keys.apply(i)))).isTrue();
    }
    int wrong = 0;
    for (int i = KEYS; i < KEYS + ABSENT; i++) {
      if (filter.mayContain(hash(keys.apply(i)))) {
        wrong++;
      }
    }
    double rate = (double) wrong / ABSENT;
    System.out.printf("false positives at %d bits a key: %.4f%n", bitsPerKey, rate);
    return rate;
  }

  @Tag("generated")
  @Seeds(10)
  void hasNoFalseNegativesAtAnySize(SeededRandom random) {
    long[] hashes = random.longs(random.nextInt(1, 3000)).toArray();
    BloomFilter.Builder builder = new BloomFilter.Builder();
    for (long hash : hashes) {
      builder.add(hash);
    }
    ByteSink written = new ByteSink(16);
    builder.build(random.nextInt(1, 64)).write(written);

    BloomFilter read = BloomFilter.read(new ByteSource(written.array(), 0, written.size()));

    for (long hash : hashes) {
      assertThat(read.mayContain(hash)).isTrue();
    }
  }

  @Test
  void rejectsAPartialCacheLine() {
    assertThatExceptionOfType(CorruptionException.class)
        .isThrownBy(() -> BloomFilter.read(new ByteSource(new byte[] {6, 0, 0, 0}, 0, 4)))
        .withMessage("filter of 3 bytes, probes=6");
  }

  private static byte[] number(int i) {
    return new byte[] {
      0, 0, 0, 0, (byte) (i >>> 24), (byte) (i >>> 16), (byte) (i >>> 8), (byte) i
    };
  }

  private static long hash(byte[] key) {
    return KeyHash.of(key, 0, key.length);
  }
}
