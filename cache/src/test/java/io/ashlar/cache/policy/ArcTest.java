package io.ashlar.cache.policy;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Random;
import org.junit.jupiter.api.Test;

class ArcTest {

  /** T1 + T2, T1 + B1 and p are at most c, all four lists together at most 2c. */
  @Test
  void keepsThePapersInvariants() {
    for (int capacity : new int[] {1, 2, 7, 100}) {
      Arc arc = new Arc(capacity);
      PolicyDriver cache = new PolicyDriver(any -> arc, capacity);
      Random random = new Random(capacity);
      for (int i = 0; i < 20_000; i++) {
        boolean loops = i / 1_000 % 2 == 0;
        cache.request(loops ? i % (capacity * 3L / 2 + 1) : random.nextInt(4 * capacity));
        arc.verify();
      }
    }
  }

  @Test
  void noticesListsThatAreTooLong() {
    Arc arc = new Arc(1);
    arc.prepare(1);
    arc.add(0, 1, 1);
    arc.add(1, 2, 1);

    assertThatThrownBy(arc::verify).hasMessageContaining("capacity=1, T1=2");
  }
}
