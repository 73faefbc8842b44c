package io.ashlar.cache.generated;

import io.ashlar.cache.Cache;
import io.ashlar.cache.Internals;
import io.ashlar.testkit.Tier;
import org.jetbrains.lincheck.datastructures.IntGen;
import org.jetbrains.lincheck.datastructures.ModelCheckingOptions;
import org.jetbrains.lincheck.datastructures.Operation;
import org.jetbrains.lincheck.datastructures.Param;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that lock-free hits are linearizable while the table changes. The cache is larger than the
 * key space, so it must behave like a map. A weight that changes with the value replaces the entry,
 * and a table that begins with one bucket grows. This test fails if {@code EntryReader.present}
 * takes an entry without a value for an absent key, or {@code store} removes the old entry before
 * it adds the new one and does not let readers wait.
 */
@Tag("jdk")
@Order(2)
@Param(name = "key", gen = IntGen.class, conf = "1:3")
@Param(name = "value", gen = IntGen.class, conf = "1:2")
@Tag("long")
@Tag("generated")
public class DefaultCacheLincheckTest {
  private final Cache<Integer, Integer> cache =
      Internals.seededBuilder(1)
          .maximumWeight(100)
          .weigher((Integer key, Integer value) -> value)
          .build();

  @Operation
  public Integer getIfPresent(@Param(name = "key") int key) {
    return cache.getIfPresent(key);
  }

  @Operation
  public void put(@Param(name = "key") int key, @Param(name = "value") int value) {
    cache.put(key, value);
  }

  @Operation
  public void invalidate(@Param(name = "key") int key) {
    cache.invalidate(key);
  }

  @Operation
  public void invalidateAll() {
    cache.invalidateAll();
  }

  @Test
  void isLinearizable() {
    new ModelCheckingOptions()
        .iterations(Tier.select(2, 2, 50))
        .invocationsPerIteration(Tier.select(12, 60, 3_000))
        .threads(2)
        .actorsPerThread(3)
        .check(getClass());
  }
}
