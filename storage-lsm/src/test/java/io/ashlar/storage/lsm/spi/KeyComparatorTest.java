package io.ashlar.storage.lsm.spi;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class KeyComparatorTest {
  private final KeyComparator order = KeyComparator.bytewise();

  @Tag("generated")
  @Seeds(3)
  void headsAreConsistentWithTheKeyOrder(SeededRandom random) {
    for (int i = 0; i < 1_000; i++) {
      byte[] a = new byte[random.nextInt(12)];
      byte[] b = new byte[random.nextInt(12)];
      random.nextBytes(a);
      random.nextBytes(b);
      System.arraycopy(a, 0, b, 0, random.nextInt(Math.min(a.length, b.length) + 1));

      int byHead = Long.compareUnsigned(order.head(a, 0, a.length), order.head(b, 0, b.length));

      int expected = Integer.signum(Arrays.compareUnsigned(a, b));
      assertThat(Integer.signum(order.compare(a, 0, a.length, b, 0, b.length))).isEqualTo(expected);
      assertThat(byHead).isIn(0, expected);

      int from = random.nextInt(a.length + 1);
      byte[] part = Arrays.copyOfRange(a, from, random.nextInt(from, a.length + 1));
      assertThat(order.head(a, from, part.length))
          .as("the head of a key inside a larger array")
          .isEqualTo(ByteBuffer.wrap(Arrays.copyOf(part, Long.BYTES)).getLong());
    }
  }

  /** Keys of every length, from below a word to beyond the JDK's vectors, inside larger arrays. */
  @Tag("generated")
  @Seeds(3)
  void ordersLikeTheJdk(SeededRandom random) {
    for (int i = 0; i < 20_000; i++) {
      byte[] a = new byte[random.nextInt(90)];
      byte[] b = new byte[random.nextInt(90)];
      random.nextBytes(a);
      random.nextBytes(b);
      int aOffset = random.nextInt(a.length + 1);
      int bOffset = random.nextInt(b.length + 1);
      int aLength = a.length - aOffset;
      int bLength = b.length - bOffset;
      int equal = random.nextInt(Math.min(aLength, bLength) + 1);
      System.arraycopy(a, aOffset, b, bOffset, random.nextBoolean() ? equal : 0);

      int compared = order.compare(a, aOffset, aLength, b, bOffset, bLength);

      int expected = Arrays.compareUnsigned(a, aOffset, a.length, b, bOffset, b.length);
      assertThat(Integer.signum(compared)).isEqualTo(Integer.signum(expected));
    }
  }

  @Test
  void hasAStableName() {
    assertThat(order.name()).isEqualTo("ashlar.bytewise.v1");
    assertThat(order).hasToString("ashlar.bytewise.v1");
  }
}
