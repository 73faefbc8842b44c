package io.ashlar.loadbalancer.hash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.hash.Hashing;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("jdk")
class JumpHashTest {

  @Test
  void movesAKeyOnlyToTheNewestBucket() {
    assertThat(IntStream.rangeClosed(1, 19).map(buckets -> JumpHash.bucket(0xdeadbeefL, buckets)))
        .containsExactly(0, 1, 2, 3, 3, 5, 5, 5, 5, 5, 5, 5, 5, 5, 5, 5, 16, 16, 16);
  }

  /** Red with {@code ONE_AND_A_HAIR = 1}: whole quotients come out a hair too small. */
  @Test
  void agreesWithGuavaOnAMillionCases() {
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < 1_000_000; i++) {
      long key = i % 4 == 0 ? i : random.nextLong();
      int buckets = 1 + (random.nextInt() >>> random.nextInt(1, 32));

      if (JumpHash.bucket(key, buckets) != Hashing.consistentHash(key, buckets)) {
        assertThat(JumpHash.bucket(key, buckets))
            .as("key %d, %d buckets", key, buckets)
            .isEqualTo(Hashing.consistentHash(key, buckets));
      }
    }
  }

  /** Quotients that are whole or nearly so are the ones that rounding could spoil. */
  @Test
  void agreesWithExactArithmeticWhereQuotientsAreNearlyWhole() {
    SplittableRandom random = new SplittableRandom(2);
    for (int i = 0; i < 300_000; i++) {
      long bucket = 1 + random.nextInt(1 << random.nextInt(1, 18));
      long whole = bucket + random.nextInt((1 << 18) - (int) bucket + 1);
      long draw = Math.min((bucket << 31) / whole + random.nextInt(3) - 1, 1L << 31);
      if (draw >= 1 && (bucket << 31) / draw < 1 << 18) {
        assertThat(JumpHash.next(bucket, draw)).isEqualTo((bucket << 31) / draw + 1);
      }
    }
  }

  @Test
  void rejectsToHaveNoBucket() {
    assertThatThrownBy(() -> JumpHash.bucket(1, 0)).hasMessageContaining("buckets=0");
  }
}
