package io.ashlar.storage.lsm.entry;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("jdk")
class KeyHashTest {
  /** These values are in the filters of every table: changing them changes the format. */
  @ParameterizedTest
  @CsvSource({
    " 0, 1E0F508289CE8BE2",
    " 3, 4B1C1E46DB847A39",
    " 8, E8F802EF37921CD5",
    "12, 30CCB691AA9A6CC6",
    "16, 7D64138B9CB0F48A",
    "17, AE5535FF7A30A560",
    "40, FE05889CC2C50481"
  })
  void neverChanges(int length, String hash) {
    byte[] source = new byte[length + 2];
    for (int i = 0; i < length; i++) {
      source[i + 1] = (byte) (i * 37 + 1);
    }

    assertThat(KeyHash.of(source, 1, length)).isEqualTo(Long.parseUnsignedLong(hash, 16));
  }

  @Test
  void adjacentKeysDifferInBothHalvesOfTheHash() {
    Set<Long> all = new HashSet<>();
    Set<Integer> upper = new HashSet<>();
    Set<Integer> lower = new HashSet<>();
    byte[] key = new byte[16];
    for (int i = 0; i < 10_000; i++) {
      long hash = KeyHash.of(ByteBuffer.wrap(key).putLong(8, i).array(), 0, key.length);
      all.add(hash);
      upper.add((int) (hash >>> 32));
      lower.add((int) hash);
    }

    assertThat(all).hasSize(10_000);
    assertThat(upper).hasSizeGreaterThan(9_990);
    assertThat(lower).hasSizeGreaterThan(9_990);
  }
}
