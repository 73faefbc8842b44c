package io.ashlar.storage.lsm.table;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.lsm.entry.KeyHash;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.LongPredicate;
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
    LongPredicate filter = writeAndRead(builder, bitsPerKey);
    for (int i = 0; i < KEYS; i++) {
      assertThat(filter.test(hash(keys.apply(i)))).isTrue();
    }
    int wrong = 0;
    for (int i = KEYS; i < KEYS + ABSENT; i++) {
      if (filter.test(hash(keys.apply(i)))) {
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

    LongPredicate read = writeAndRead(builder, random.nextInt(1, 64));

    for (long hash : hashes) {
      assertThat(read.test(hash)).isTrue();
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

  private static LongPredicate writeAndRead(BloomFilter.Builder builder, int bitsPerKey) {
    List<BloomFilter> pages = new ArrayList<>();
    ByteSink page = new ByteSink(16);
    int lines =
        builder.finish(
            bitsPerKey,
            page,
            () -> pages.add(BloomFilter.read(new ByteSource(page.array(), 0, page.size()))));
    return hash -> {
      int line = BloomFilter.line(hash, lines);
      return pages.get(BloomFilter.pageOf(line)).mayContain(hash, line);
    };
  }
}
