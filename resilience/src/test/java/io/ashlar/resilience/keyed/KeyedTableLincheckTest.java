package io.ashlar.resilience.keyed;

import io.ashlar.testkit.Tier;
import org.jetbrains.lincheck.datastructures.IntGen;
import org.jetbrains.lincheck.datastructures.ModelCheckingOptions;
import org.jetbrains.lincheck.datastructures.Operation;
import org.jetbrains.lincheck.datastructures.Param;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * New keys of one set of which six cells are taken, with space for one of them, while time passes:
 * each gets what is its own in some order of the calls, also when one takes the cell of another
 * whose debt has run out. This test fails if a key is brought in without the lock, or {@code
 * request} writes a charge without comparing.
 */
@Tag("jdk")
@Order(4)
@Param(name = "key", gen = IntGen.class, conf = "1:3")
@Tag("ci")
public class KeyedTableLincheckTest {
  private static final int SCENARIOS = Tier.select(2, 4, 50);

  private static final long LATE = 12;

  private final KeyedTable table = new KeyedTable(1, 20, 0, false);
  private volatile long now;

  public KeyedTableLincheckTest() {
    for (long other = 11; other < 17; other++) {
      table.request(other << 50, 20, 20, 0);
    }
  }

  @Operation
  public void passTime() {
    now = LATE;
  }

  @Operation
  public boolean charge(@Param(name = "key") int key) {
    return table.request((long) key << 50, 10, 20, now) == 0;
  }

  @Test
  void isLinearizable() {
    new ModelCheckingOptions()
        .iterations(SCENARIOS)
        .invocationsPerIteration(100)
        .threads(2)
        .actorsPerThread(3)
        .check(getClass());
  }
}
