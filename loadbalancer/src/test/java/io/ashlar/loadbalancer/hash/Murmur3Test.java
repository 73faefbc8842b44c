package io.ashlar.loadbalancer.hash;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.hash.Hashing;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Random;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("jdk")
class Murmur3Test {

  @ParameterizedTest
  @CsvSource({
    "'', 0, 00000000",
    "a, 0, 3c2569b2",
    "hello, 0, 248bfa47",
    "'hello, world', 0, 149bbb7f",
    "The quick brown fox jumps over the lazy dog, 0, 2e4ff723",
    "'', 1, 514e28b7",
    "'', -1, 81f16f39",
    "test, -1756908916, 704b81dc"
  })
  void hashesTo32Bits(String key, int seed, String hash) {
    assertThat(Integer.toHexString(Murmur3.hash32(key, seed)))
        .isEqualTo(hash.replaceFirst("^0{7}", ""));
    assertThat(Murmur3.hash32(key.getBytes(UTF_8), seed)).isEqualTo(Murmur3.hash32(key, seed));
  }

  @ParameterizedTest
  @CsvSource({
    "a, 897859f6655555855a890e51483ab5e6",
    "hello, 029bbd41b3a7d8cb191dae486a901e5b",
    "'hello, world', 8ebc5e3a62ac2f344d41429607bcdc4c",
    "The quick brown fox jumps over the lazy dog, 6c1b07bc7bbc4be347939ac4a93c437a"
  })
  void hashesTo128BitsAndTakesTheFirstHalfToPlaceKeys(String key, String hash) {
    byte[] all = Murmur3.hash128(key.getBytes(UTF_8), 0);

    assertThat(HexFormat.of().formatHex(all)).isEqualTo(hash);
    assertThat(Murmur3.hash64(key))
        .isEqualTo(ByteBuffer.wrap(all).order(ByteOrder.LITTLE_ENDIAN).getLong());
  }

  /**
   * What SMHasher checks an implementation by. Fails if a byte of the tail keeps its sign: without
   * {@code & 0xff}.
   */
  @Test
  void hasTheVerificationValuesOfTheReference() {
    int of32 = verification(4, (key, seed) -> littleEndian(Murmur3.hash32(key, seed)));
    int of128 = verification(16, Murmur3::hash128);

    assertThat(of32).isEqualTo(0xB0F57EE3);
    assertThat(of128).isEqualTo(0x6384BA69);
  }

  private static int verification(int size, BiFunction<byte[], Integer, byte[]> hash) {
    byte[] key = new byte[256];
    ByteBuffer hashes = ByteBuffer.allocate(256 * size);
    for (int i = 0; i < 256; i++) {
      key[i] = (byte) i;
      hashes.put(hash.apply(Arrays.copyOf(key, i), 256 - i));
    }
    byte[] last = hash.apply(hashes.array(), 0);
    return ByteBuffer.wrap(last).order(ByteOrder.LITTLE_ENDIAN).getInt();
  }

  private static byte[] littleEndian(int hash) {
    return ByteBuffer.allocate(4).order(ByteOrder.LITTLE_ENDIAN).putInt(hash).array();
  }

  @Test
  void agreesWithGuavaOnBytesOfEveryLength() {
    Random random = new Random(1);
    for (int round = 0; round < 5_000; round++) {
      byte[] key = new byte[round % 100];
      random.nextBytes(key);
      int seed = random.nextInt();

      assertThat(Murmur3.hash32(key, seed))
          .as("round %d", round)
          .isEqualTo(Hashing.murmur3_32_fixed(seed).hashBytes(key).asInt());
      assertThat(Murmur3.hash64(key))
          .as("round %d", round)
          .isEqualTo(Hashing.murmur3_128().hashBytes(key).asLong());
    }
  }

  @Test
  void hashesStringsAsTheirUtf8Bytes() {
    int[] alphabet = {'a', 'z', 0, 0x7f, 0x80, 0xe4, 0x7ff, 0x800, 0x20ac, 0xffff, 0x1f600, 0xd83d};
    Random random = new Random(2);
    for (int round = 0; round < 20_000; round++) {
      StringBuilder text = new StringBuilder();
      int ascii = random.nextInt(30);
      for (int i = random.nextInt(40); i > 0; i--) {
        text.appendCodePoint(i > ascii ? alphabet[random.nextInt(alphabet.length)] : 'a' + i % 26);
      }
      String key = text.toString();

      assertThat(Murmur3.hash64(key)).as(key).isEqualTo(Murmur3.hash64(key.getBytes(UTF_8)));
      assertThat(Murmur3.hash32(key, round))
          .as(key)
          .isEqualTo(Murmur3.hash32(key.getBytes(UTF_8), round));
    }
  }

  @Test
  void hashesNumbersAsTheirEightBytes() {
    for (long key : new long[] {0, 1, -1, 42, Long.MIN_VALUE, 0x0ddc0ffeebadf00dL}) {
      byte[] bytes = ByteBuffer.allocate(8).order(ByteOrder.LITTLE_ENDIAN).putLong(key).array();

      assertThat(Murmur3.hash64(key)).isEqualTo(Murmur3.hash64(bytes));
      assertThat(Murmur3.hash32(key, 7)).isEqualTo(Murmur3.hash32(bytes, 7));
    }
  }

  @Test
  void hashesAPartOfAnArray() {
    byte[] bytes = "say hello, world!".getBytes(UTF_8);

    assertThat(Murmur3.hash64(bytes, 4, 9)).isEqualTo(Murmur3.hash64("hello"));
    assertThatThrownBy(() -> Murmur3.hash64(bytes, 4, 18))
        .isInstanceOf(IndexOutOfBoundsException.class);
  }

  @Test
  void allocatesNothing() {
    var thread = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
    byte[] bytes = "a key of some length".getBytes(UTF_8);
    String text = "a key of some length, with a \u20ac";
    long sum = Murmur3.hash64(bytes) + Murmur3.hash64(text) + Murmur3.hash32(text, 0);

    long before = thread.getCurrentThreadAllocatedBytes();
    for (int i = 0; i < 10_000; i++) {
      sum += Murmur3.hash64(bytes) + Murmur3.hash64(text) + Murmur3.hash64(sum);
      sum += Murmur3.hash32(bytes, i) + Murmur3.hash32(text, i) + Murmur3.hash32(sum, i);
    }
    long after = thread.getCurrentThreadAllocatedBytes();

    // An object a call would be a megabyte; the way to ask allocates a little itself.
    assertThat(after - before).as("sum %d", sum).isLessThan(10_000);
  }
}
